/** The means of measurement: load in closed loops, and meters of CPU time and memory. */
@NullMarked
package io.mandate.bench.harness;

import org.jspecify.annotations.NullMarked;
