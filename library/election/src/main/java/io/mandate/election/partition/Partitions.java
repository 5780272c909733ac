package io.mandate.election.partition;

import io.mandate.election.RuntimeSource;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * @deprecated use {@link PartitionedWorkload}, where {@code settle} is {@code rebalanceDelay} and {@code control} is
 *     {@code admin}
 */
@Deprecated
public final class Partitions {
    private final PartitionedWorkload workload;

    private Partitions(PartitionedWorkload workload) {
        this.workload = workload;
    }

    public static Partitions of(LeaseStore store, String workload, int partitions) {
        return new Partitions(PartitionedWorkload.of(store, workload, partitions));
    }

    public static PartitionControl control(LeaseStore store, String workload) {
        return new PartitionControl(PartitionedWorkload.admin(store, workload));
    }

    public int partitionOf(String key) {
        return workload.partitionOf(key);
    }

    public Partitions member(String name) {
        workload.member(name);
        return this;
    }

    public Partitions weight(int weight) {
        workload.weight(weight);
        return this;
    }

    public Partitions capacity(int partitions) {
        workload.capacity(partitions);
        return this;
    }

    public Partitions zone(String zone) {
        workload.zone(zone);
        return this;
    }

    public Partitions label(String name, String value) {
        workload.label(name, value);
        return this;
    }

    public Partitions ttl(Duration ttl) {
        workload.ttl(ttl);
        return this;
    }

    public Partitions settle(Duration delay) {
        workload.rebalanceDelay(delay);
        return this;
    }

    public Partitions drainTimeout(Duration timeout) {
        workload.drainTimeout(timeout);
        return this;
    }

    public Partitions historyLength(int owners) {
        workload.historyLength(owners);
        return this;
    }

    public Partitions executor(Executor executor) {
        workload.executor(executor);
        return this;
    }

    public Partitions scheduler(RuntimeSource process, long seed) {
        workload.runtime(process.electionRuntime(seed));
        return this;
    }

    public PartitionShare join(PartitionWork work) {
        return new PartitionShare(workload.join(work));
    }

    public PartitionShare joinAsync(PartitionTask task) {
        return new PartitionShare(workload.joinAsync(task));
    }

    public PartitionRouter router() {
        return workload.router();
    }
}
