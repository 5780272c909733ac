package io.mandate.server.raft.group;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.Request;
import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.Position;
import io.mandate.raft.RaftCore;
import io.mandate.raft.Snapshot;
import io.mandate.raft.TermStart;
import io.mandate.server.loop.Watched;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.proposal.Proposal;
import io.mandate.server.raft.proposal.ProposalQueue;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.snapshot.GroupSnapshots;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a group's committed entries to its keyspace, in their order, and completes this node's proposals among them.
 * Runs on the node's loop, except for {@link #restore}, which is called before the group starts. Any thread may read
 * the applied index, the committed index and the configuration.
 */
final class Applier {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    /** How many commands one iteration applies. They take a few milliseconds, so heartbeats are answered in between. */
    private static final int COMMANDS_PER_ITERATION = 4_096;

    /**
     * How many bytes of commands one iteration applies. This bounds memory, because what an iteration has applied stays
     * in memory until the iteration ends, even if history is trimmed.
     */
    private static final int BYTES_PER_ITERATION = 1 << 20;

    /** How many steps of trimming (freeing compacted history) one iteration takes while entries wait for memory. */
    private static final int TRIMS_PER_ITERATION = 8;

    private record Completion(List<Proposal> proposals, List<Outcome> outcomes) {}

    private final GroupContext context;
    private final KeyspaceMachine machine;
    private final GroupLog log;
    private final GroupSnapshots snapshots;
    private final ProposalQueue queue;
    private final LeaderAnnouncer announcer;
    private final PinRevoker pins;

    /** The proposals that were applied, with their outcomes. They are completed after the listeners were notified. */
    private final List<Completion> completions = new ArrayList<>();

    private volatile Configuration appliedConfiguration = Configuration.EMPTY;
    private volatile Position applied = Position.ZERO;
    private volatile long committedIndex;

    /** Whether the next entry waits for memory that cannot be freed, because a reader has pinned the old history. */
    private boolean heldUp;

    /** Whether there are committed and durable entries to apply. It is false while a snapshot is being loaded. */
    private boolean due;

    /** Counts the entries that were applied, and the steps of trimming for which they have waited. */
    private long progress;

    Applier(
            GroupContext context,
            KeyspaceMachine machine,
            GroupLog log,
            GroupSnapshots snapshots,
            ProposalQueue queue,
            LeaderAnnouncer announcer) {
        this.context = context;
        this.machine = machine;
        this.log = log;
        this.snapshots = snapshots;
        this.queue = queue;
        this.announcer = announcer;
        this.pins = new PinRevoker(context.group(), context.loop().nanoTime());
    }

    /** The last entry that was applied. */
    Position applied() {
        return applied;
    }

    long appliedIndex() {
        return applied.index();
    }

    long committedIndex() {
        return committedIndex;
    }

    /** The members of the group as of the last applied entry. */
    Configuration appliedConfiguration() {
        return appliedConfiguration;
    }

    /** Sets the applied position and the configuration to those of the snapshot from which the group starts. */
    void restore(Snapshot snapshot) {
        appliedConfiguration = snapshot.configuration();
        applied(snapshot.last());
        committedIndex = snapshot.last().index();
    }

    /**
     * Replaces the keyspace by a leader's snapshot, once the log on disk has been reset to begin after that snapshot.
     * The old keyspace is released first, and nothing is applied until the new one is loaded.
     */
    void install(Snapshot snapshot) {
        queue.restored(snapshot.last().index());
        Keyspace old = machine.release();
        pins.released(old);
        snapshots.load(snapshot, old, this::loaded);
    }

    private void loaded(Snapshot snapshot, Keyspace content) {
        machine.install(content);
        applied(snapshot.last());
        appliedConfiguration = snapshot.configuration();
        LOG.info(
                "snapshot-installed group={} last={} revision={}",
                context.group(),
                snapshot.last(),
                content.revision());
    }

    void committed(long index) {
        committedIndex = index;
    }

    /** Applies what is committed and on this node's disk, or as much of it as fits into an iteration. */
    void apply(RaftCore core) {
        long last = Math.min(committedIndex, core.durableIndex());
        heldUp = false;
        due = applied.index() < last && !snapshots.isLoading();
        if (!due) {
            return;
        }
        if (!makeRoom()) {
            return;
        }
        long before = applied.index();
        int commands = 0;
        long bytes = 0;
        boolean isOver = false;
        while (applied.index() < last && !isOver) {
            for (Entry entry : log.committed(core, applied.index() + 1)) {
                Position position = new Position(entry.index(), entry.term());
                if (entry.content() instanceof RequestBatch batch) {
                    commands += applyRequests(position, batch);
                    bytes += batch.bytes();
                } else {
                    applyRaftsOwn(position, entry, core);
                }
                applied(position);
                isOver = commands >= COMMANDS_PER_ITERATION || bytes >= BYTES_PER_ITERATION || machine.mustTrimFirst();
                if (isOver) {
                    break;
                }
            }
        }
        machine.publish();
        complete();
        if (snapshots.isDueAfter(applied.index() - before, commands, bytes)) {
            save(core);
        }
        due = applied.index() < last;
        if (due) {
            context.loop().wake();
        }
    }

    /**
     * Saves a snapshot if one is needed to replace a damaged file, unless a leader's snapshot is about to replace the
     * log and the keyspace anyway.
     */
    void healFiles(RaftCore core) {
        if (snapshots.isHealingDue()
                && applied.index() > 0
                && core.durableIndex() >= applied.index()
                && !snapshots.isLoading()) {
            save(core);
        }
    }

    private void save(RaftCore core) {
        pins.snapshotBegins();
        snapshots.save(
                core,
                new Snapshot(applied, core.configurationAt(applied.index())),
                machine.capture().heldBy(Pin.Holder.SNAPSHOT));
    }

    /** Frees compacted history if the next entry waits for memory. Returns whether that entry can be applied now. */
    private boolean makeRoom() {
        for (int trims = 0; machine.mustTrimFirst(); trims++) {
            if (trims == TRIMS_PER_ITERATION) {
                context.loop().wake();
                return false;
            }
            if (!machine.trim()) {
                // If a snapshot or a long read pins the history, the timer's next iteration tries again.
                heldUp = machine.mustTrimFirst();
                return !heldUp;
            }
            progress++;
        }
        return true;
    }

    /** Revokes the pins that have kept others waiting for too long. */
    void revokePins(long nowNanos) {
        pins.poll(machine.keyspace(), heldUp, nowNanos);
    }

    /**
     * Implements {@link Watched#task}: returns the progress counter while entries are due, and otherwise {@code IDLE}.
     * Waiting for the log's writer or for a snapshot to load does not count, because those are watched separately.
     */
    long task() {
        return due ? progress : Watched.IDLE;
    }

    /** Whether committed entries wait to be applied. */
    boolean isBehind() {
        return applied.index() < committedIndex;
    }

    /** Applies a batch, and returns the number of its requests. */
    private int applyRequests(Position position, RequestBatch batch) {
        AnswerRules rules =
                batch.rules(queue.isAwaited(position) ? queue.limits().writeBytesMax() : 0);
        List<Request> requests = batch.requests();
        List<Outcome> outcomes = machine.apply(position.index(), position.term(), requests, rules);
        List<Proposal> own = queue.applied(position);
        batch.completed();
        if (!own.isEmpty()) {
            completions.add(new Completion(own, outcomes));
        }
        return requests.size();
    }

    /** Applies an entry that Raft has made itself: a configuration, or the start of a term. */
    private void applyRaftsOwn(Position position, Entry entry, RaftCore core) {
        queue.applied(position);
        if (entry.content() instanceof Configuration configuration) {
            appliedConfiguration = configuration;
        } else if (entry.content() instanceof TermStart) {
            announcer.termStarted(core, entry.term());
        }
    }

    private void applied(Position position) {
        applied = position;
        progress++;
    }

    private void complete() {
        for (Completion completion : completions) {
            for (int i = 0; i < completion.proposals().size(); i++) {
                completion.proposals().get(i).complete(completion.outcomes().get(i));
            }
        }
        completions.clear();
    }

    /** Fails the proposals that were applied but not yet answered when the node failed. */
    void stop() {
        machine.stop();
        for (Completion interrupted : completions) {
            interrupted.proposals().forEach(proposal -> proposal.fail(ReplicationException.stopping()));
        }
    }
}
