package io.mandate.election.partition;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.partitions.membership.MembershipOptions;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The validated settings of a member of a partitioned workload. The settings of its elections and of its state machine
 * are derived from them.
 */
record PartitionMembershipOptions(
        WorkloadKeys keys,
        int partitions,
        String member,
        MemberRecord record,
        Duration ttl,
        Duration grace,
        Duration rebalanceDelay,
        Duration drainTimeout,
        int historyLength,
        Executor executor,
        RuntimeDriver runtime) {
    static final Duration REBALANCE_DELAY_DEFAULT = Duration.ofMillis(500);
    private static final Duration REBALANCE_DELAY_MAX = Duration.ofMinutes(10);

    /**
     * The pause before a partition is taken again after its work returned early. Work that always returns at once must
     * not keep the store busy.
     */
    private static final Duration EARLY_RETURN_PAUSE = Duration.ofSeconds(1);

    /** The time that a leaving member allows for the requests of a rebalance, on top of the rebalance delays. */
    private static final Duration HAND_OVER_MARGIN = Duration.ofSeconds(2);

    PartitionMembershipOptions {
        if (member.isEmpty()) {
            throw new IllegalArgumentException("the member of workload " + keys.workload()
                    + " has no name: set one that stays the same after a restart, "
                    + "so that the member gets its partitions back");
        }
        WorkloadKeys.requireMember(member);
        if (rebalanceDelay.isNegative() || rebalanceDelay.compareTo(REBALANCE_DELAY_MAX) > 0) {
            throw new IllegalArgumentException("a rebalance delay of " + rebalanceDelay + " is not between 0 and "
                    + REBALANCE_DELAY_MAX + ": set how long a group of members takes to join or leave");
        }
        if (historyLength < 0 || historyLength > TermHistory.LENGTH_MAX) {
            throw new IllegalArgumentException("a history of " + historyLength + " owners is not between 0 and "
                    + TermHistory.LENGTH_MAX + ": the store keeps it in one value for each partition");
        }
    }

    /** An election in which this member is a candidate. */
    ElectionBuilder election(LeaseStore store, ElectionRuntime elections, String name) {
        return Election.on(store)
                .runtime(elections)
                .name(name)
                .candidate(member)
                .ttl(ttl)
                .earlyTakeOver(grace)
                .drainTimeout(drainTimeout)
                .releaseWhenDrainTimesOut()
                .historyLength(historyLength)
                .executor(executor);
    }

    /** The options of the state machine that decides for this member. */
    MembershipOptions decisions(LeaseStore store) {
        long ttlMillis = ttl.toMillis();
        long pollMillis = store.guarantees().watches()
                ? Math.clamp(5 * ttlMillis, 2_000, 30_000)
                : Math.clamp(ttlMillis / 2, 50, 2_000);
        return new MembershipOptions(
                member,
                rebalanceDelay.toNanos(),
                Duration.ofMillis(pollMillis).toNanos(),
                Duration.ofMillis(Math.clamp(ttlMillis, 500, 5_000)).toNanos(),
                EARLY_RETURN_PAUSE.toNanos(),
                rebalanceDelay.multipliedBy(2).plus(HAND_OVER_MARGIN).toNanos());
    }
}
