/** Man pages and completion for shells, made from the commands' own descriptions. */
@NullMarked
package io.mandate.cli.manual;

import org.jspecify.annotations.NullMarked;
