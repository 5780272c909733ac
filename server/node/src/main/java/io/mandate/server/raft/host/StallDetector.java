package io.mandate.server.raft.host;

import io.mandate.server.loop.Stall;
import io.mandate.server.loop.StallTimer;
import io.mandate.server.loop.Stalls;
import io.mandate.server.loop.Watched;
import io.mandate.server.meter.Repairs;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.leader.Slowness;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a thread of this node is stuck, as on a hanging disk, and then makes the node leave leadership and
 * clients to healthier members. Confined to the node's loop, which is itself watched by
 * {@link io.mandate.server.raft.loop.LoopWatchdog}.
 *
 * <p>A thread is <em>overdue</em> when it has been blocked for an election timeout. The node then asks the other voters
 * for their {@link Slowness}. While a majority without it is much quicker, the node is <em>withdrawn</em>: it resigns
 * from all groups, does not campaign, and refuses its clients. Without such a majority nobody could do better, so it
 * serves what it can. That is the case of a single node, and of disks that are all slow. Such a node reports a stall
 * once a write has taken three times as long as usual, and refuses writes at once when that has lasted for a request
 * timeout.
 *
 * <p>Threads for which replication and leases never wait are not watched, such as those of backups and the audit log.
 *
 * <p>A withdrawn node refuses calls with {@code Unavailable}, and not with "no leader", at which etcd's client would
 * end its watches.
 */
final class StallDetector {
    private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);

    private static final int POLLS_PER_TIMEOUT = 8;

    /**
     * A delay counts as a stall only if it is at least this multiple of the other members' delays, or of this node's
     * usual write time.
     */
    private static final int CONTRAST = 3;

    /**
     * How many election timeouts the background thread may block while nothing waits for it. The fsync of a large
     * snapshot can take many seconds.
     */
    private static final int BACKGROUND_TIMEOUTS = 20;

    /** What depends on a thread. */
    enum Duty {
        /** The log: every write. */
        LOG,
        /** Calls of clients; its tasks are short. */
        CLIENTS,
        /** New connections to other members. */
        PEERS,
        /** Snapshots, and members that catch up; its tasks may be long. */
        BACKGROUND
    }

    private static final class Part {
        final String thread;
        final Duty duty;
        final StallTimer timer;

        /**
         * Whether the thread is overdue. It stays so until its task ends, even if nobody waits for that task any more.
         */
        boolean overdue;

        Part(String thread, Duty duty, StallTimer timer) {
            this.thread = thread;
            this.duty = duty;
            this.timer = timer;
        }

        boolean servesClients() {
            return duty == Duty.LOG || duty == Duty.CLIENTS;
        }
    }

    private final long self;
    private final long timeoutNanos;
    private final long requestTimeoutNanos;
    private final PeerNetwork network;
    private final LoopTasks loop;
    private final Stalls stalls;
    private final List<RaftGroup> groups;
    private final LogWrites writes;
    private final Part log;
    private final List<Part> parts = new ArrayList<>();

    /** The latest answers of the other voters, while a thread is overdue. */
    private final Map<Long, Long> slowness = new TreeMap<>();

    private final Set<Long> asked = new HashSet<>();
    private long nextPollNanos;
    private boolean busy;
    private boolean withdrawn;
    private @Nullable ReplicationException refusalOfWrites;
    private @Nullable ReplicationException refusalOfReads;

    StallDetector(
            ReplicaOptions options, PeerNetwork network, LoopTasks loop, List<RaftGroup> groups, LogWrites writes) {
        this.self = options.memberId();
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(options.settings().electionTimeoutMillis());
        this.requestTimeoutNanos =
                TimeUnit.MILLISECONDS.toNanos(options.settings().requestTimeoutMillis());
        this.network = network;
        this.loop = loop;
        this.stalls = loop.stalls();
        this.groups = groups;
        this.writes = writes;
        this.nextPollNanos = loop.nanoTime();
        this.log = new Part("log-writer", Duty.LOG, timer(writes));
        parts.add(log);
        for (RaftGroup group : groups) {
            String name = groups.size() == 1 ? Stalls.APPLY : Stalls.APPLY + "-" + group.number();
            parts.add(new Part(name, Duty.CLIENTS, timer(group.applying())));
        }
    }

    private StallTimer timer(Watched watched) {
        return new StallTimer(watched, 2 * timeoutNanos / POLLS_PER_TIMEOUT);
    }

    void watch(String thread, Duty duty, Watched watched) {
        parts.add(new Part(thread, duty, timer(watched)));
    }

    /** Registers the handler that tells other members this node's {@link Slowness}. */
    void handleCalls() {
        Slowness.answer(
                network,
                this::ownSlowness,
                () -> groups.stream().anyMatch(group -> group.snapshots().isLoading()));
    }

    private long ownSlowness() {
        long nanos = Math.max(writes.usualNanos(), writes.underWayNanos());
        for (Part part : parts) {
            if (stalls.isStalled(part.thread)) {
                return Slowness.STALLED;
            }
            if (part.duty == Duty.CLIENTS) {
                nanos = Math.max(nanos, part.timer.blockedNanos());
            }
        }
        return nanos;
    }

    /** Is called at the beginning of each iteration. */
    void tick(long nowNanos) {
        if (nowNanos - nextPollNanos >= 0) {
            nextPollNanos = nowNanos + timeoutNanos / POLLS_PER_TIMEOUT;
            poll(nowNanos);
        }
        if (refusalOfWrites != null) {
            for (RaftGroup group : groups) {
                group.failProposals(refusalOfWrites);
                if (refusalOfReads != null) {
                    group.failReads(refusalOfReads);
                }
            }
        }
    }

    /**
     * Returns when the next iteration is needed: at the next poll if a watched thread is busy, and at
     * {@code otherwiseNanos} at the latest.
     */
    long dueNanos(long otherwiseNanos) {
        return busy && nextPollNanos - otherwiseNanos < 0 ? nextPollNanos : otherwiseNanos;
    }

    /**
     * Whether messages to the groups that this node does not lead must be dropped, because the log's writer is overdue
     * and too many responses already wait for it.
     */
    boolean isCongested() {
        return log.overdue && writes.isFull();
    }

    private void poll(long nowNanos) {
        busy = false;
        for (Part part : parts) {
            boolean sameTask = part.timer.poll(nowNanos);
            part.overdue = sameTask && (part.overdue || isOverdue(part));
            busy |= part.timer.isBusy();
        }
        if (overdueNanos() == 0) {
            slowness.clear();
        } else {
            askVoters();
        }
        decide(nowNanos);
    }

    private boolean isOverdue(Part part) {
        return switch (part.duty) {
            case LOG, CLIENTS, PEERS -> part.timer.isStuck(timeoutNanos);
            case BACKGROUND -> {
                boolean awaited = groups.stream().anyMatch(group -> group.core().awaitsBackground());
                yield part.timer.blockedNanos() >= (awaited ? 1 : BACKGROUND_TIMEOUTS) * timeoutNanos;
            }
        };
    }

    /** The longest time for which an overdue thread has been at its task; 0 if none is overdue. */
    private long overdueNanos() {
        long nanos = 0;
        for (Part part : parts) {
            nanos = Math.max(nanos, part.overdue ? part.timer.taskNanos() : 0);
        }
        return nanos;
    }

    private List<Long> voters() {
        return groups.get(0).core().configuration().voters();
    }

    private void askVoters() {
        for (long voter : voters()) {
            if (voter != self && asked.add(voter)) {
                Slowness.of(network, voter, TimeUnit.NANOSECONDS.toMillis(timeoutNanos))
                        .thenAccept(nanos -> loop.execute(() -> answered(voter, nanos.orElse(Slowness.STALLED))));
            }
        }
    }

    private void answered(long voter, long nanos) {
        asked.remove(voter);
        slowness.put(voter, nanos);
        decide(loop.nanoTime());
    }

    private void decide(long nowNanos) {
        long overdueNanos = overdueNanos();
        List<Long> quicker = overdueNanos == 0
                ? List.of()
                : voters().stream()
                        .filter(voter -> slowness.getOrDefault(voter, Slowness.STALLED) <= overdueNanos / CONTRAST)
                        .toList();
        boolean withdrew = withdrawn;
        withdrawn = mustGiveWay(quicker);
        if (withdrawn) {
            groups.forEach(group -> group.core().withdraw(quicker, nowNanos));
        } else if (withdrew) {
            groups.forEach(group -> group.core().rejoin());
        }
        refusalOfWrites = null;
        refusalOfReads = null;
        parts.forEach(this::report);
        if (withdrawn && !withdrew) {
            loop.repairs().add(Repairs.Kind.GAVE_WAY);
        }
        if (withdrawn != withdrew) {
            LOG.info(withdrawn ? "withdrawn cause=\"a majority without this node is not stalled\"" : "rejoined");
        }
    }

    /** Whether this node must withdraw, which is the case exactly if the quicker voters are a majority without it. */
    private boolean mustGiveWay(List<Long> quickerVoters) {
        return quickerVoters.size() > voters().size() / 2;
    }

    private void report(Part part) {
        long taskNanos = part.timer.taskNanos();
        boolean usual = part == log && taskNanos < CONTRAST * writes.usualNanos();
        if (!part.overdue || (usual && !withdrawn)) {
            stalls.running(part.thread);
            return;
        }
        Stall stall = new Stall(part.thread, withdrawn && part.servesClients());
        if (stall.refusesClients()) {
            refusalOfReads = new ReplicationException(ReplicationException.Kind.LEADER_CHANGED, stall.description());
            refusalOfWrites = refusalOfReads;
        } else if (part == log && taskNanos >= requestTimeoutNanos) {
            refusalOfWrites = new ReplicationException(ReplicationException.Kind.TIMED_OUT, stall.description());
        }
        stalls.stalled(stall, taskNanos);
    }
}
