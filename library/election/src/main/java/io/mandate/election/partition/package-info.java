/**
 * Partitioned workloads, in which each partition has its own leader, and the members share the partitions. Start with
 * {@link io.mandate.election.partition.PartitionedWorkload}.
 */
@NullMarked
package io.mandate.election.partition;

import org.jspecify.annotations.NullMarked;
