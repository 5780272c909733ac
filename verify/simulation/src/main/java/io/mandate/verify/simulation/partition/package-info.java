/** The simulation of a partitioned workload. */
@NullMarked
package io.mandate.verify.simulation.partition;

import org.jspecify.annotations.NullMarked;
