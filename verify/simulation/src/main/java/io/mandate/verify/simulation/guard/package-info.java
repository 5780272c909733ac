/** Writes of simulated leaders through the library's guards of files and of databases. */
@NullMarked
package io.mandate.verify.simulation.guard;

import org.jspecify.annotations.NullMarked;
