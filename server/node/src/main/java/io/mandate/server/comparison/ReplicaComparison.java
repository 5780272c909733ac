package io.mandate.server.comparison;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.PinRevokedException;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.StateMachineListener;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the replicas of a group have equal data (invariant S4 in ARCHITECTURE.md). Every member runs one instance
 * for each group.
 *
 * <p>A member that has started proposes a comparison, and so does the leader periodically. Each replica captures its
 * keyspace at that place in the log, hashes it on another thread, and proposes the hash. So all see the same reports,
 * and each draws the conclusion itself; no member has to trust a leader that may be the odd one.
 *
 * <table>
 *   <caption>Conclusions</caption>
 *   <tr><th>reports</th><th>the member that differs</th><th>the others</th></tr>
 *   <tr><td>a majority agrees</td><td>stops until it is repaired</td><td>raise DIVERGED, and go on</td></tr>
 *   <tr><td>no majority agrees</td><td colspan="2">raise CORRUPT, which refuses all writes</td></tr>
 *   <tr><td>all agree</td><td>–</td><td>clear DIVERGED</td></tr>
 * </table>
 *
 * <p>Thread-safe: its state is confined to the executor.
 */
final class ReplicaComparison implements StateMachineListener {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaComparison.class);

    /** How often {@link #tick} must be called. */
    static final Duration TICK = Duration.ofSeconds(1);

    /**
     * The ticks between the leader's periodic comparisons. They are rare, because hashing reads all data, which takes
     * some seconds in a large store.
     */
    static final int INTERVAL_TICKS = 300;

    /** How long voters that differ wait for the reports of the others, which may give one side a majority. */
    static final int DISPUTE_TICKS = 60;

    /**
     * The most comparisons whose reports are collected at once. Several can overlap, because members that start
     * together each begin one, and a slow member reports late.
     */
    private static final int COMPARISONS_MAX = 8;

    private record Capture(long id, KeyspaceSnapshot content) {}

    private static final class Open {
        final Hashes hashes;
        final Set<Command> concluded = new HashSet<>();
        int disputedTicks;
        boolean overruled;

        Open(List<Long> voters) {
            this.hashes = new Hashes(voters);
        }
    }

    private final int group;
    private final Replica replica;
    private final Executor executor;
    private final Consumer<String> diverged;

    /**
     * The captured keyspace that waits to be hashed; null if there is none. A newer capture replaces it, so that a slow
     * member pins no more history than a snapshot does.
     */
    private final AtomicReference<@Nullable Capture> captured = new AtomicReference<>();

    /**
     * Whether the replica has caught up. Until then comparisons are ignored, because those replayed from the log are
     * over.
     */
    private volatile boolean started;

    private final SequencedMap<Long, Open> open = new LinkedHashMap<>();
    private final Set<Command> toPropose = new LinkedHashSet<>();
    private boolean ownIsDue = true;
    private long ticksSinceLast;
    private boolean stopped;

    /**
     * Registers with the replica, which must not be started yet.
     *
     * @param executor runs one task at a time, and drops them when the node stops; hashing may take it seconds
     * @param diverged stops this node, for the given reason
     */
    ReplicaComparison(int group, Replica replica, Executor executor, Consumer<String> diverged) {
        this.group = group;
        this.replica = replica;
        this.executor = executor;
        this.diverged = diverged;
        replica.addListener(this);
    }

    /** Starts to take part in comparisons. Must be called once the replica has caught up. */
    void start() {
        started = true;
        executor.execute(this::tick);
    }

    /** Begins a comparison if one is due, and repeats what could not be proposed. Must run on the executor. */
    void tick() {
        if (!started || stopped) {
            return;
        }
        ticksSinceLast++;
        boolean isDue = ownIsDue
                || (ticksSinceLast >= INTERVAL_TICKS && replica.status().isLeader());
        if (isDue && replica.voters().size() > 1) {
            begin();
        }
        for (Open comparison : open.values()) {
            boolean isDisputed = !comparison.overruled
                    && !comparison.hashes.disputingVoters().isEmpty();
            if (isDisputed && ++comparison.disputedTicks == DISPUTE_TICKS) {
                raiseCorrupt(comparison);
            }
        }
        List<Command> again = List.copyOf(toPropose);
        toPropose.clear();
        again.forEach(this::propose);
    }

    /**
     * Proposes a comparison. Each attempt has a new id, because an attempt that has timed out may still be applied, at
     * another index of the log.
     */
    private void begin() {
        ownIsDue = false;
        ticksSinceLast = 0;
        replica.propose(Request.of(
                        new Comparison.Begin(ThreadLocalRandom.current().nextLong())))
                .whenCompleteAsync((outcome, failure) -> ownIsDue |= failure != null, executor);
    }

    @Override
    public void compared(Comparison step, Supplier<KeyspaceSnapshot> capture) {
        if (!started) {
            return;
        }
        if (step instanceof Comparison.Report report) {
            executor.execute(() -> reported(report));
            return;
        }
        Capture overtaken = captured.getAndSet(new Capture(step.id(), capture.get()));
        if (overtaken != null) {
            overtaken.content().close();
        }
        Open comparison = new Open(replica.voters());
        executor.execute(() -> begun(step.id(), comparison));
    }

    private void begun(long id, Open comparison) {
        ticksSinceLast = 0;
        open.put(id, comparison);
        if (open.size() > COMPARISONS_MAX) {
            long oldest = open.firstEntry().getKey();
            open.remove(oldest);
            toPropose.removeIf(command -> command instanceof Comparison step && step.id() == oldest);
        }
        Capture capture = captured.getAndSet(null);
        if (capture != null) {
            try (KeyspaceSnapshot content = capture.content()) {
                propose(new Comparison.Report(capture.id(), replica.status().memberId(), content.dataHash()));
            } catch (PinRevokedException revoked) {
                LOG.info("comparison-skipped group={} cause={}", group, Quoted.of(revoked.getMessage()));
            }
        }
    }

    private void reported(Comparison.Report report) {
        Open comparison = open.get(report.id());
        if (comparison == null || stopped) {
            return;
        }
        Hashes hashes = comparison.hashes;
        hashes.add(report.memberId(), report.hash());
        if (hashes.hasMajority()) {
            forgetEarlierDisputes(comparison);
        }
        if (hashes.oddMembers().contains(replica.status().memberId())) {
            stopped = true;
            diverged.accept("the data of group " + group + " differ from those of the majority (hashes by member: "
                    + hashes + "). Check this machine's memory and disk, and start the node again: the other members"
                    + " then repair it");
        } else if (hashes.isUnanimous()) {
            LOG.debug("replicas-equal group={} hashes={}", group, Quoted.of(hashes));
            replica.keyspace().alarms().stream()
                    .filter(alarm -> alarm.kind() == Alarm.Kind.DIVERGED)
                    .forEach(alarm -> propose(new Command.SetAlarm(alarm, false)));
        } else if (hashes.isComplete() && !hashes.disputingVoters().isEmpty()) {
            raiseCorrupt(comparison);
        } else {
            hashes.oddMembers().forEach(member -> raise(new Alarm(member, Alarm.Kind.DIVERGED), comparison));
        }
    }

    /**
     * Marks the comparisons before {@code decided} as overruled, so that they raise no CORRUPT alarm when their wait
     * for reports ends. They may have lacked a majority only because a member was absent, and the later comparison has
     * a majority.
     */
    private void forgetEarlierDisputes(Open decided) {
        open.values().stream().takeWhile(earlier -> earlier != decided).forEach(earlier -> earlier.overruled = true);
    }

    private void raiseCorrupt(Open comparison) {
        comparison.hashes.disputingVoters().forEach(member -> raise(new Alarm(member, Alarm.Kind.CORRUPT), comparison));
    }

    private void raise(Alarm alarm, Open comparison) {
        Command command = new Command.SetAlarm(alarm, true);
        if (comparison.concluded.add(command)) {
            LOG.error(
                    "replicas-differ group={} member={} hashes={} consequence={}",
                    group,
                    Long.toHexString(alarm.memberId()),
                    Quoted.of(comparison.hashes),
                    Quoted.of(
                            alarm.kind() == Alarm.Kind.DIVERGED
                                    ? "the member stops, and is repaired at its next start"
                                    : "no majority agrees, so writes are refused: restore a backup, or keep the right"
                                            + " member with --force-new-cluster"));
            propose(command);
        }
    }

    private void propose(Command command) {
        replica.propose(Request.of(command))
                .whenCompleteAsync(
                        (outcome, failure) -> {
                            if (failure != null) {
                                toPropose.add(command);
                            }
                        },
                        executor);
    }
}
