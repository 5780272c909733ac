/** How a command ends: the exit codes, and the failures whose message tells the user what to do. */
@NullMarked
package io.mandate.cli.exit;

import org.jspecify.annotations.NullMarked;
