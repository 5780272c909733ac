/** Prints results and progress, for people at a terminal and for scripts. */
@NullMarked
package io.mandate.cli.output;

import org.jspecify.annotations.NullMarked;
