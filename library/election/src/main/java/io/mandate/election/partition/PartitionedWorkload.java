package io.mandate.election.partition;

import io.mandate.election.ElectionRuntime;
import io.mandate.election.internal.loop.RuntimeDriver;
import io.mandate.election.internal.plan.PartitionHash;
import io.mandate.election.internal.plan.Plan;
import io.mandate.election.internal.runtime.RuntimeAccess;
import io.mandate.election.internal.store.CheckedStore;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A workload that is split into partitions, each with a leader of its own. Configures a member and joins the workload.
 *
 * <pre>{@code
 * PartitionMembership membership = PartitionedWorkload.of(store, "orders", 256).member("host-7").join(partition -> {
 *     while (!partition.drainRequested().isDone()) {
 *         guard.update(partition.term(), ...);
 *     }
 * });
 * ...
 * membership.close();
 * }</pre>
 *
 * <p>Each partition has an election, such as {@code orders/17}, whose leader owns it: with fencing tokens, terms and
 * guards, as in every election. A plan says which member campaigns for which partition: by weight, within the
 * capacities, with as few moves as possible. All members compute the same plan. A partition that moves is drained by
 * its owner first.
 *
 * <p>Not thread-safe. {@link #join} checks the settings; its exception names the setting, its bounds and the remedy.
 */
public final class PartitionedWorkload {
    private static final Duration TTL_DEFAULT = Duration.ofSeconds(5);
    private static final int HISTORY_LENGTH_DEFAULT = 8;

    private final LeaseStore store;
    private final WorkloadKeys keys;
    private final int partitions;
    private String member = "";
    private int weight = 1;
    private int capacity = Integer.MAX_VALUE;
    private String zone = "";
    private final SortedMap<String, String> labels = new TreeMap<>();
    private Duration ttl = TTL_DEFAULT;
    private Duration grace = Duration.ZERO;
    private Duration rebalanceDelay = PartitionMembershipOptions.REBALANCE_DELAY_DEFAULT;
    private Duration drainTimeout = Duration.ofSeconds(30);
    private int historyLength = HISTORY_LENGTH_DEFAULT;
    private @Nullable Executor executor;
    private ElectionRuntime runtime = ElectionRuntime.ofProcess();

    private PartitionedWorkload(LeaseStore store, WorkloadKeys keys, int partitions) {
        this.store = CheckedStore.of(store);
        this.keys = keys;
        this.partitions = partitions;
    }

    /**
     * A workload in a store.
     *
     * @param workload its name, with which its keys in the store begin: up to {@value WorkloadKeys#WORKLOAD_BYTES_MAX}
     *     bytes, with the rules for names of elections, and not ending with {@code /members}
     * @param partitions 1 to {@value Plan#PARTITIONS_MAX}; the same for all members. It cannot be changed later
     * @throws IllegalArgumentException if an argument is out of its bounds
     */
    public static PartitionedWorkload of(LeaseStore store, String workload, int partitions) {
        if (partitions < 1 || partitions > Plan.PARTITIONS_MAX) {
            throw new IllegalArgumentException(partitions + " partitions are not between 1 and " + Plan.PARTITIONS_MAX
                    + ": use about ten for each member");
        }
        return new PartitionedWorkload(
                Objects.requireNonNull(store, "store"),
                new WorkloadKeys(Objects.requireNonNull(workload, "workload")),
                partitions);
    }

    /** Operations on a workload for operators. Any process may use them, also before the first member has joined. */
    public static PartitionAdmin admin(LeaseStore store, String workload) {
        return new PartitionAdmin(CheckedStore.of(store), new WorkloadKeys(workload));
    }

    /** The partition of a key: MurmurHash3 (x86, 32 bits, seed 0) of its UTF-8 bytes, modulo the partitions. */
    public int partitionOf(String key) {
        return PartitionHash.partitionOf(key, partitions);
    }

    /**
     * The name of this member: up to {@value WorkloadKeys#MEMBER_BYTES_MAX} bytes, without a slash. Required. Use a
     * name that stays the same after a restart: the member then gets its partitions back.
     */
    public PartitionedWorkload member(String name) {
        this.member = Objects.requireNonNull(name, "name");
        return this;
    }

    /**
     * This member's share relative to the others': 1 to {@value MemberRecord#WEIGHT_MAX}. The default is 1. A member of
     * weight 2 owns twice as many partitions as one of weight 1.
     */
    public PartitionedWorkload weight(int weight) {
        this.weight = weight;
        return this;
    }

    /**
     * The largest number of partitions that this member owns. The default is no limit. Partitions for which no member
     * has capacity have no owner.
     */
    public PartitionedWorkload capacity(int partitions) {
        this.capacity = partitions;
        return this;
    }

    /**
     * The zone of this member: members that fail together have the same one. The default is none. When a member dies,
     * its partitions go to members of other zones if there are any.
     */
    public PartitionedWorkload zone(String zone) {
        this.zone = Objects.requireNonNull(zone, "zone");
        return this;
    }

    /**
     * Adds a label that other processes can look up, such as the address for requests. At most
     * {@value MemberRecord#LABELS_MAX} labels, whose names and values have up to {@value MemberRecord#TEXT_BYTES_MAX}
     * bytes.
     */
    public PartitionedWorkload label(String name, String value) {
        labels.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value"));
        return this;
    }

    /**
     * The TTL of the member's lease: 100 ms to a day, within the bounds of the store. The default is 5 s. A dead
     * member's partitions have new owners after this time and the rebalance delay.
     */
    public PartitionedWorkload ttl(Duration timeToLive) {
        this.ttl = Objects.requireNonNull(timeToLive, "timeToLive");
        return this;
    }

    /**
     * As {@link io.mandate.election.ElectionBuilder#earlyTakeOver}: a dead member's partitions have new owners after
     * the grace and the rebalance delay. Two owners can overlap if the store sees a living member's connection close
     * and the member does not renew within the grace, so use this only for work whose writes are guarded.
     *
     * @param grace at least 50 ms, and less than the TTL. Zero, the default, turns early take-over off
     */
    public PartitionedWorkload earlyTakeOver(Duration grace) {
        this.grace = Objects.requireNonNull(grace, "grace");
        return this;
    }

    /**
     * How long the members must have been the same before partitions move, so that members that join or leave together
     * cause one rebalance: 0 to 10 minutes. The default is 500 ms. If members keep changing, partitions move after five
     * times this delay.
     */
    public PartitionedWorkload rebalanceDelay(Duration delay) {
        this.rebalanceDelay = Objects.requireNonNull(delay, "delay");
        return this;
    }

    /**
     * How long the work of a partition may take to finish when the partition moves. Then the work is interrupted, its
     * term ends, and the next owner begins. The default is 30 s.
     */
    public PartitionedWorkload drainTimeout(Duration timeout) {
        this.drainTimeout = Objects.requireNonNull(timeout, "timeout");
        return this;
    }

    /**
     * How many past owners of each partition the store keeps. The default is {@value #HISTORY_LENGTH_DEFAULT}; 0 turns
     * the history off.
     */
    public PartitionedWorkload historyLength(int owners) {
        this.historyLength = owners;
        return this;
    }

    /** Runs the work and the callbacks. The default is the threads of the runtime. Virtual threads are suitable. */
    public PartitionedWorkload executor(Executor executor) {
        this.executor = Objects.requireNonNull(executor, "executor");
        return this;
    }

    /** The owner of the member's threads and lease. The default is {@link ElectionRuntime#ofProcess()}. */
    public PartitionedWorkload runtime(ElectionRuntime runtime) {
        this.runtime = Objects.requireNonNull(runtime, "runtime");
        return this;
    }

    /**
     * Joins the workload as a member. The work runs, on a thread of its own, for each partition that the member owns.
     * Returns at once: see {@link PartitionMembership#joined}.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds, or the store cannot hold an election safely
     */
    public PartitionMembership join(PartitionWork work) {
        return PartitionMembership.join(store, options(), new ThreadedCampaigns(work));
    }

    /** Does what {@link #join} does, for work that needs no thread while it is idle. */
    public PartitionMembership joinAsync(PartitionTask task) {
        return PartitionMembership.join(store, options(), new TaskCampaigns(task));
    }

    /** Finds the owners of partitions, for processes that forward requests to them. Close it after use. */
    public PartitionRouter router() {
        return new PartitionRouter(store, keys, partitions, RuntimeAccess.driverOf(runtime));
    }

    private PartitionMembershipOptions options() {
        RuntimeDriver driver = RuntimeAccess.driverOf(runtime);
        return new PartitionMembershipOptions(
                keys,
                partitions,
                member,
                new MemberRecord(weight, capacity, zone, false, labels),
                ttl,
                grace,
                rebalanceDelay,
                drainTimeout,
                historyLength,
                executor == null ? driver.workers() : executor,
                driver);
    }
}
