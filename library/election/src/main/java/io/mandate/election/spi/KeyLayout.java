package io.mandate.election.spi;

import io.mandate.election.internal.history.TermHistory;
import io.mandate.election.internal.origin.Origins;
import io.mandate.election.internal.plan.Plan;
import io.mandate.election.internal.plan.PlanKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * Tells which elections and workloads a store has, to a tool that reads its keys by other means than a
 * {@code LeaseStore}, such as a console. The methods take any text, since others write to the store too, and refuse
 * none. Thread-safe.
 */
public final class KeyLayout {
    private KeyLayout() {}

    /** What the keys of all histories begin with. A history stays when its election has no candidate left. */
    public static String historyPrefix() {
        return TermHistory.PREFIX;
    }

    /** The key of an election's history. */
    public static String historyKey(String election) {
        return TermHistory.key(election);
    }

    /** The election whose history has this key; empty for any other key. */
    public static Optional<String> electionOfHistory(String key) {
        return TermHistory.electionOf(key);
    }

    /** What the keys of all {@linkplain io.mandate.election.ElectionMove moves} begin with. */
    public static String movePrefix() {
        return Origins.PREFIX;
    }

    /**
     * Returns what the tokens of each election have more than the creations of its candidates' keys.
     *
     * @param moves the values of the keys with the {@link #movePrefix}
     */
    public static ToLongFunction<String> tokenOffsets(List<String> moves) {
        Origins origins = Origins.ofMoves(moves);
        return election -> origins.of(election).offset();
    }

    /** The key of a workload's plan. */
    public static String planKey(String workload) {
        return PlanKeys.plan(workload);
    }

    /**
     * How many partitions a workload has, up to {@value Plan#PARTITIONS_MAX}.
     *
     * @param plan the value of its {@link #planKey}; only the beginning is examined
     * @return 0 if the value is not a plan that this version knows
     */
    public static int partitionsOf(String plan) {
        return Plan.partitionsOf(plan);
    }

    /** The name of the election of a partition, which counts from 0. */
    public static String electionOfPartition(String workload, int partition) {
        return PlanKeys.election(workload, partition);
    }

    /**
     * The workload that has a partition with this election; empty if the election is one of its own.
     *
     * @param partitions says how many partitions a workload has, or 0 if there is no such workload; called at most once
     */
    public static Optional<String> workloadOf(String election, ToIntFunction<String> partitions) {
        return PlanKeys.partitionOf(election)
                .filter(partition -> partition.getValue() < partitions.applyAsInt(partition.getKey()))
                .map(partition -> partition.getKey());
    }
}
