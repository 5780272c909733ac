package io.mandate.election.partition;

import io.mandate.election.RuntimeSource;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link PartitionedWorkload}, where {@code settle} is {@code rebalanceDelay} and {@code control} is
 *     {@code admin}
 */
@Deprecated
public final class Partitions {
    private final PartitionedWorkload workload;

    private Partitions(PartitionedWorkload workload) {
        this.workload = workload;
    }

    /** Replaced by {@link PartitionedWorkload#of}. */
    public static Partitions of(LeaseStore store, String workload, int partitions) {
        return new Partitions(PartitionedWorkload.of(store, workload, partitions));
    }

    /** Replaced by {@link PartitionedWorkload#admin}. */
    public static PartitionControl control(LeaseStore store, String workload) {
        return new PartitionControl(PartitionedWorkload.admin(store, workload));
    }

    /** Replaced by {@link PartitionedWorkload#partitionOf}. */
    public int partitionOf(String key) {
        return workload.partitionOf(key);
    }

    /** Replaced by {@link PartitionedWorkload#member(String)}. */
    public Partitions member(String name) {
        workload.member(name);
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#weight(int)}. */
    public Partitions weight(int weight) {
        workload.weight(weight);
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#capacity(int)}. */
    public Partitions capacity(int partitions) {
        workload.capacity(partitions);
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#zone(String)}. */
    public Partitions zone(String zone) {
        workload.zone(zone);
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#label}. */
    public Partitions label(String name, String value) {
        workload.label(name, value);
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#ttl(Duration)}. */
    public Partitions ttl(Duration ttl) {
        workload.ttl(ttl);
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#rebalanceDelay(Duration)}. */
    public Partitions settle(Duration delay) {
        workload.rebalanceDelay(delay);
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#drainTimeout(Duration)}. */
    public Partitions drainTimeout(Duration timeout) {
        workload.drainTimeout(timeout);
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#historyLength(int)}. */
    public Partitions historyLength(int owners) {
        workload.historyLength(owners);
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#executor(Executor)}. */
    public Partitions executor(Executor executor) {
        workload.executor(executor);
        return this;
    }

    /** Replaced by the method {@code workload} of the test kit's {@code VirtualScheduler}. */
    public Partitions scheduler(RuntimeSource process, long seed) {
        workload.runtime(process.electionRuntime(seed));
        return this;
    }

    /** Replaced by {@link PartitionedWorkload#join}. */
    public PartitionShare join(PartitionWork work) {
        return new PartitionShare(workload.join(work));
    }

    /** Replaced by {@link PartitionedWorkload#joinAsync}. */
    public PartitionShare joinAsync(PartitionTask task) {
        return new PartitionShare(workload.joinAsync(task));
    }

    /** Replaced by {@link PartitionedWorkload#router}. */
    public PartitionRouter router() {
        return workload.router();
    }
}
