/** Converts and checks the values of arguments, and explains those that are wrong or mistyped. */
@NullMarked
package io.mandate.cli.arguments;

import org.jspecify.annotations.NullMarked;
