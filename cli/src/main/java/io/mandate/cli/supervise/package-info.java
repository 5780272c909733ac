/** Runs the command of {@code run} or {@code lock}, and ends its whole process tree when the term ends. */
@NullMarked
package io.mandate.cli.supervise;

import org.jspecify.annotations.NullMarked;
