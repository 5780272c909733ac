package io.mandate.server.raft.host;

import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.loop.LoopTasks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the first election of a new cluster until all initial members have accepted this node's connection, or a
 * timeout passes. If a majority of an existing cluster has lost its disks, it looks like a new cluster and would start
 * an empty store. Only the member that still has its data can tell the difference. Runs on the node's loop.
 */
final class InitialClusterWait {
    private static final Logger LOG = LoggerFactory.getLogger(InitialClusterWait.class);

    /** The wait is logged only after this time, by which members that were started together have connected. */
    private static final long NOTICE_NANOS = 5_000_000_000L;

    private final ReplicaOptions options;
    private final LoopTasks tasks;
    private final List<RaftGroup> groups;

    /** The peer URLs of the initial members that are waited for, by member id. */
    private final Map<Long, String> missing = new TreeMap<>();

    InitialClusterWait(ReplicaOptions options, LoopTasks tasks, List<RaftGroup> groups) {
        this.options = options;
        this.tasks = tasks;
        this.groups = groups;
    }

    /** Begins the wait, which lasts at most {@code limit}. Has no effect on a node whose log has entries. */
    void begin(Duration limit) {
        if (limit.isZero() || options.others().isEmpty() || !isNewCluster()) {
            return;
        }
        options.others().forEach((member, address) -> missing.put(member, options.peerUrl(address)));
        groups.forEach(group -> group.core().awaitInitialMembers(true));
        tasks.schedule(() -> tasks.execute(() -> notice(limit)), NOTICE_NANOS);
        tasks.schedule(() -> tasks.execute(this::giveUp), limit.toNanos());
    }

    private boolean isNewCluster() {
        return groups.stream().allMatch(group -> group.core().isLogEmpty());
    }

    /** A member has accepted this node's disk. */
    void connected(long member) {
        if (missing.remove(member) != null && missing.isEmpty()) {
            end();
        }
    }

    private void notice(Duration limit) {
        if (!missing.isEmpty() && isNewCluster()) {
            LOG.warn(
                    "waiting-for-founders missing={} initial-cluster-wait-ms={} remedy=\"start them. If this cluster"
                            + " has run before, this node has lost its data: stop it before the wait is over\"",
                    missing.values(),
                    limit.toMillis());
        }
    }

    private void giveUp() {
        if (!missing.isEmpty() && isNewCluster()) {
            LOG.warn(
                    "beginning-without-founders missing={} effect=\"a majority begins an empty store, which stops if"
                            + " a missing member returns with the data of an earlier store\"",
                    missing.values());
        }
        missing.clear();
        end();
    }

    private void end() {
        groups.forEach(group -> group.core().awaitInitialMembers(false));
    }
}
