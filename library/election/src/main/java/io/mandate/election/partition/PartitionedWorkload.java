package io.mandate.election.partition;

import io.mandate.election.ElectionRuntime;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.runtime.RuntimeAccess;
import io.mandate.election.internal.partitions.plan.PartitionHash;
import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A builder for the members and routers of a workload, which is work that is split into partitions with one leader
 * each.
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
 * <p>Each partition has an election, such as {@code orders/17}, whose leader owns the partition. Terms, fencing tokens
 * and guards work as in every election. A plan says which member campaigns for which partition: it divides the
 * partitions by weight, within the capacities, and with as few moves as possible. All members compute the same plan.
 * Before a partition moves, its owner gets time to finish its work.
 *
 * <p>{@link #join} validates the settings, and the message of its exception names the setting, its bounds and the
 * remedy. This class is not thread-safe.
 *
 * @apiNote For applications.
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
     * Returns a builder for the named workload in the given store.
     *
     * @param workload the name of the workload, which is the prefix of its keys in the store. It has up to
     *     {@value WorkloadKeys#WORKLOAD_BYTES_MAX} bytes, follows the rules for names of elections, and does not end
     *     with {@code /members}
     * @param partitions the number of partitions, from 1 to {@value Plan#PARTITIONS_MAX}. It must be the same for all
     *     members, and cannot be changed later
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

    /**
     * Returns an object that reads and changes the state of a workload, for operators. Any process may use it, even
     * before the first member has joined.
     */
    public static PartitionAdmin admin(LeaseStore store, String workload) {
        return new PartitionAdmin(CheckedStore.of(store), new WorkloadKeys(workload));
    }

    /**
     * Returns the number of the partition that a key belongs to. The number is the unsigned MurmurHash3 (x86, 32 bits,
     * seed 0) of the key's UTF-8 bytes, modulo the number of partitions.
     */
    public int partitionOf(String key) {
        return PartitionHash.partitionOf(key, partitions);
    }

    /**
     * Sets the name of this member, which is required for joining: up to {@value WorkloadKeys#MEMBER_BYTES_MAX} bytes,
     * without a slash. Use a name that stays the same after a restart, so that the member gets its partitions back.
     */
    public PartitionedWorkload member(String name) {
        this.member = Objects.requireNonNull(name, "name");
        return this;
    }

    /**
     * Sets this member's share of the partitions relative to the other members, from 1 to
     * {@value MemberRecord#WEIGHT_MAX}; the default is 1. A member with weight 2 owns twice as many partitions as a
     * member with weight 1.
     */
    public PartitionedWorkload weight(int weight) {
        this.weight = weight;
        return this;
    }

    /**
     * Sets the maximum number of partitions that this member owns; by default there is no limit. A partition for which
     * no member has capacity has no owner.
     */
    public PartitionedWorkload capacity(int partitions) {
        this.capacity = partitions;
        return this;
    }

    /**
     * Sets the zone of this member; by default it has none. Give the same zone to members that fail together. When a
     * member dies, its partitions go to members in other zones, if there are any.
     */
    public PartitionedWorkload zone(String zone) {
        this.zone = Objects.requireNonNull(zone, "zone");
        return this;
    }

    /**
     * Adds a label that other processes can look up, such as the member's address for requests. A member has at most
     * {@value MemberRecord#LABELS_MAX} labels, and each name and value has at most {@value MemberRecord#TEXT_BYTES_MAX}
     * bytes.
     */
    public PartitionedWorkload label(String name, String value) {
        labels.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value"));
        return this;
    }

    /**
     * Sets the TTL of the member's lease, from 100 ms to one day and within the bounds of the store; the default is 5
     * s. The partitions of a dead member get new owners after the TTL plus the rebalance delay.
     */
    public PartitionedWorkload ttl(Duration timeToLive) {
        this.ttl = Objects.requireNonNull(timeToLive, "timeToLive");
        return this;
    }

    /**
     * Enables {@linkplain io.mandate.election.ElectionBuilder#earlyTakeOver early take-over}, so that the partitions of
     * a dead member get new owners after the grace plus the rebalance delay.
     *
     * <p>Two owners can overlap if the store sees a living member's connection close and the member does not renew
     * within the grace, so use this only for work whose writes are guarded.
     *
     * @param grace the time that a living member needs to reconnect; at least 50 ms, and less than the TTL. Zero, the
     *     default, turns early take-over off
     */
    public PartitionedWorkload earlyTakeOver(Duration grace) {
        this.grace = Objects.requireNonNull(grace, "grace");
        return this;
    }

    /**
     * Sets how long the set of members must stay unchanged before partitions move, from zero to 10 minutes; the default
     * is 500 ms. Members that join or leave within this delay cause only one rebalance. If the members keep changing,
     * partitions move after five times the delay.
     */
    public PartitionedWorkload rebalanceDelay(Duration delay) {
        this.rebalanceDelay = Objects.requireNonNull(delay, "delay");
        return this;
    }

    /**
     * Sets how long the work of a partition may take to finish when the partition moves, from zero to one day; the
     * default is 30 s. After the timeout, the work is interrupted, its term ends, and the next owner begins, even if
     * the work has not returned.
     */
    public PartitionedWorkload drainTimeout(Duration timeout) {
        this.drainTimeout = Objects.requireNonNull(timeout, "timeout");
        return this;
    }

    /**
     * Sets how many past owners of each partition the store keeps. The default is {@value #HISTORY_LENGTH_DEFAULT}, and
     * 0 turns the history off.
     */
    public PartitionedWorkload historyLength(int owners) {
        this.historyLength = owners;
        return this;
    }

    /**
     * Sets the executor that runs the work and the callbacks; by default they run on threads of the runtime. An
     * executor of virtual threads is suitable. A task that the executor rejects runs on a thread of the runtime.
     */
    public PartitionedWorkload executor(Executor executor) {
        this.executor = Objects.requireNonNull(executor, "executor");
        return this;
    }

    /**
     * Sets the runtime that owns the member's threads and lease. The default is {@link ElectionRuntime#ofProcess()}.
     */
    public PartitionedWorkload runtime(ElectionRuntime runtime) {
        this.runtime = Objects.requireNonNull(runtime, "runtime");
        return this;
    }

    /**
     * Joins the workload as a member, and returns at once; {@link PartitionMembership#joined} reports when the member
     * is registered. The work runs once for each partition that the member owns, each time on a separate thread.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds, or the store cannot hold an election safely
     * @throws IllegalStateException if the store or the runtime is closed
     */
    public PartitionMembership join(PartitionWork work) {
        return PartitionMembership.join(store, options(), new ThreadedCampaigns(work));
    }

    /** Joins the workload as {@link #join} does, with asynchronous work that needs no thread while it is idle. */
    public PartitionMembership joinAsync(PartitionTask task) {
        return PartitionMembership.join(store, options(), new TaskCampaigns(task));
    }

    /**
     * Returns a new router, which looks up the owners of partitions for a process that routes requests to them. The
     * caller must close the router.
     */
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
                driver.userCode(executor),
                driver);
    }
}
