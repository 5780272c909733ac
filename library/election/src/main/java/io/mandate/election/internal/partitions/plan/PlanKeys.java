package io.mandate.election.internal.partitions.plan;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds the store keys of a partitioned workload's plan, members and settings, and the election names of its
 * partitions. It does not validate the workload's name.
 */
public final class PlanKeys {
    private static final Pattern PARTITION = Pattern.compile("(.+)/(0|[1-9]\\d{0,4})");

    private PlanKeys() {}

    /** The prefix of the keys of all members. */
    public static String members(String workload) {
        return workload + "/members/";
    }

    /** The key of the workload's settings, which operators write. */
    public static String settings(String workload) {
        return assignment(workload) + "settings";
    }

    /** The prefix of the plan and the settings, which members watch. */
    public static String assignment(String workload) {
        return workload + "/assignment/";
    }

    public static String plan(String workload) {
        return assignment(workload) + "plan";
    }

    public static String election(String workload, int partition) {
        return workload + "/" + partition;
    }

    /**
     * The inverse of {@link #election}: returns the workload and the partition; empty if the name does not have that
     * form.
     */
    public static Optional<Map.Entry<String, Integer>> partitionOf(String election) {
        Matcher name = PARTITION.matcher(election);
        return name.matches()
                ? Optional.of(Map.entry(name.group(1), Integer.parseInt(name.group(2))))
                : Optional.empty();
    }
}
