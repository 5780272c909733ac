package io.mandate.election.job;

import io.mandate.election.Run;
import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.partitions.plan.PartitionHash;
import java.util.Objects;

/**
 * The share of a {@linkplain io.mandate.election.ScheduleBuilder#partitions partitioned job} that one run works on. A
 * job without partitions has the index 0 and the count 1, and so owns every key.
 *
 * @param job the name of the whole job
 * @param index from 0 to {@code count - 1}
 * @param count the job's number of partitions, from 1 to {@value #COUNT_MAX}
 * @apiNote For applications with jobs.
 */
public record JobPartition(String job, int index, int count) {
    /** The most partitions of one job. */
    public static final int COUNT_MAX = PartitionName.COUNT_MAX;

    /**
     * Creates a partition, as a test may.
     *
     * @throws IllegalArgumentException if the index or the count is out of its bounds
     */
    public JobPartition {
        job = new PartitionName(Objects.requireNonNull(job, "job"), index, count).job();
    }

    /** Returns the partition that a run works on. */
    public static JobPartition of(Run run) {
        return named(run.job());
    }

    /** Returns the partition that has this {@link #name}. Any other name stands for a job without partitions. */
    public static JobPartition named(String name) {
        PartitionName parsed = PartitionName.of(name);
        return new JobPartition(parsed.job(), parsed.index(), parsed.count());
    }

    /**
     * Returns whether a key, such as a tenant's id, belongs to this partition. The hash is the same as in
     * {@link io.mandate.election.partition.PartitionedWorkload#partitionOf}, and never changes.
     */
    public boolean owns(String key) {
        return PartitionHash.partitionOf(key, count) == index;
    }

    /** Returns whether the decimal text of a number {@linkplain #owns(String) belongs to this partition}. */
    public boolean owns(long key) {
        return owns(Long.toString(key));
    }

    /** Returns the name of this partition in runs, logs and {@link io.mandate.election.Jobs}, as {@code bill~3of16}. */
    public String name() {
        return new PartitionName(job, index, count).text();
    }
}
