/**
 * Partitioned workloads: each partition has a leader of its own, and the members of the workload share the partitions.
 * Begin with {@link io.mandate.election.partition.PartitionedWorkload}.
 *
 * @since 0.1
 */
@NullMarked
package io.mandate.election.partition;

import org.jspecify.annotations.NullMarked;
