package io.mandate.verify.faults;

import io.mandate.verify.history.History;
import io.mandate.verify.process.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients that write to every group of a cluster, and the checks of what they saw. The cluster must be new, because a
 * history begins with the first write.
 */
public final class CheckedLoad implements AutoCloseable {
    /** So many large values make the ballast of 52 MB. */
    public static final int BALLAST_PARTS = Ballast.PARTS;

    private final List<GroupLoad> groups = new ArrayList<>();

    /**
     * The result of the checks.
     *
     * @param histories one for each group
     * @param failures empty if no rule was violated
     * @param watchStreams how many streams the watches during the load have used
     */
    public record Result(List<History> histories, List<String> failures, int watchStreams) {}

    CheckedLoad(ProcessCluster cluster, int groupCount, Workload.Load each, boolean oldReads, long seed) {
        try {
            for (int group = 0; group < groupCount; group++) {
                groups.add(new GroupLoad(new GroupStore(cluster, group), each, oldReads, seed + group));
            }
        } catch (RuntimeException noLeader) {
            close();
            throw noLeader;
        }
    }

    /** Starts a load with the given writers and keys in each group, and a reader of each group at each node. */
    public static CheckedLoad start(
            ProcessCluster cluster, int groups, int writers, int keys, long operationsPerSecond, long seed) {
        Workload.Load each =
                new Workload.Load(writers + cluster.size(), cluster.size(), keys, operationsPerSecond / groups);
        return new CheckedLoad(cluster, groups, each, false, seed);
    }

    /** Acknowledged writes so far. */
    public long acknowledged() {
        return groups.stream().mapToLong(GroupLoad::acknowledged).sum();
    }

    /** Whether each group has acknowledged a write that was sent after this {@link System#nanoTime}. */
    public boolean hasAcknowledgedSince(long nanos) {
        return groups.stream().allMatch(group -> group.hasAcknowledgedSince(nanos));
    }

    /**
     * Compacts each group as far as its watch has come, which must lose no event by that. Returns whether that was done
     * in time.
     */
    public boolean compact(Duration timeout) {
        return groups.stream().allMatch(group -> group.compact(timeout));
    }

    /** Writes one large value to the first group, and returns whether that was acknowledged in time. */
    public boolean writeBallast(int part, Duration timeout) {
        return groups.get(0).ballast().write(part, timeout);
    }

    /** Returns whether each group acknowledges a write in time, to a client that waits for slow disks. */
    public boolean takesWrites(Duration timeout) {
        return groups.stream().allMatch(group -> group.ballast().probe(timeout));
    }

    /** After {@link #stopAndCheck}: how many bytes of the large values were read back intact. */
    public long ballastBytes() {
        return groups.get(0).ballastBytes();
    }

    /** Ends the load. It is a failure if a node does not answer. */
    public Result stopAndCheck() {
        groups.forEach(GroupLoad::stop);
        List<History> histories = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (GroupLoad group : groups) {
            String where = groups.size() == 1 ? "" : "group " + histories.size() + ": ";
            histories.add(group.check(failure -> failures.add(where + failure)));
        }
        return new Result(
                histories,
                failures,
                groups.stream().mapToInt(GroupLoad::watchStreams).sum());
    }

    @Override
    public void close() {
        groups.forEach(GroupLoad::close);
    }
}
