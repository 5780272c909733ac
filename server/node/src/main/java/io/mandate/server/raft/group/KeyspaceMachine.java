package io.mandate.server.raft.group;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.raft.ApplyMeters;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.StateMachineListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Applies committed requests to the keyspace and notifies the listeners. Runs on the node's loop; the keyspace can be
 * read by any thread.
 */
final class KeyspaceMachine {
    /** History entries removed in one step: well below a millisecond of work. */
    private static final int TRIM_STEPS = 1_000;

    /**
     * Limits the answers to a log entry that has no size limits of its own (see {@code RequestBatch}): together they
     * may be this many times the limit of one answer. Until they are converted to responses for clients, answers take
     * only a twentieth of their size in memory.
     */
    private static final int ANSWERS_PER_ENTRY = 8;

    private final List<StateMachineListener> listeners = new CopyOnWriteArrayList<>();
    private final ApplyMeters meters = new ApplyMeters();
    private volatile Keyspace keyspace;
    private long seenCompaction = -1;

    /** What was applied in {@link #term} and not published yet. */
    private List<Applied> applied = new ArrayList<>();

    private int unpublishedEvents;
    private long term;

    /** The captures that wait for a snapshot to be loaded. */
    private final List<CompletableFuture<KeyspaceSnapshot>> captures = new ArrayList<>();

    private final MemoryBudget memory;
    private final int groups;
    private final long dataBytesMax;

    /** Whether the last entry has added data, and left the keyspace above its share of the node's memory. */
    private boolean overgrown;

    KeyspaceMachine(KeyspaceLimits limits, MemoryBudget memory, int groups) {
        this.memory = memory;
        this.groups = groups;
        this.dataBytesMax = memory.bytes(Share.DATA) / groups;
        this.keyspace = new Keyspace(limits);
    }

    void addListener(StateMachineListener listener) {
        listeners.add(listener);
    }

    List<StateMachineListener> listeners() {
        return listeners;
    }

    /** Whether a listener must be notified as soon as something is committed. */
    boolean isAwaited() {
        for (StateMachineListener listener : listeners) {
            if (listener.isWaiting()) {
                return true;
            }
        }
        return false;
    }

    Keyspace keyspace() {
        return keyspace;
    }

    ApplyMeters meters() {
        return meters;
    }

    /**
     * Applies the requests of an entry, and returns their outcomes if they are awaited. Listeners may be told
     * meanwhile.
     */
    List<Outcome> apply(long index, long entryTerm, List<Request> requests, AnswerRules rules) {
        if (entryTerm != term) {
            publish();
            term = entryTerm;
        }
        List<Outcome> outcomes = new ArrayList<>(requests.size());
        long answerBytes = 0;
        long startNanos = System.nanoTime();
        for (Request request : requests) {
            Applied result = keyspace.apply(index, entryTerm, request, after(answerBytes, rules));
            long endNanos = System.nanoTime();
            meters.applied(request.command(), result, endNanos - startNanos);
            startNanos = endNanos;
            if (rules.isAwaited()) {
                outcomes.add(result.outcome());
                answerBytes += rules.isReplicated() ? 0 : AnswerSize.of(result.outcome());
            }
            addUnpublished(request, result);
            if (request.command() instanceof Comparison step) {
                listeners.forEach(
                        listener -> listener.compared(step, () -> capture().heldBy(Pin.Holder.HASH)));
            }
            if (request.command() instanceof Command.FinishRestore
                    || request.command() instanceof Command.RaiseRevision) {
                install(keyspace); // the revision has leapt without events
            }
        }
        overgrown = isAboveShare()
                && requests.stream().anyMatch(request -> request.command().growsData());
        return outcomes;
    }

    /**
     * Returns the rules for the next request of an entry, whose earlier answers have {@code answerBytes} in total.
     * Above the limit of {@link #ANSWERS_PER_ENTRY}, only small answers are built. Replicated rules never change,
     * because they already limit each answer to what its proposer has room for.
     */
    private static AnswerRules after(long answerBytes, AnswerRules rules) {
        return answerBytes / ANSWERS_PER_ENTRY <= rules.bytesMax()
                ? rules
                : AnswerRules.local(AnswerLimits.UNCOUNTED_BYTES_MAX, true);
    }

    /**
     * Keeps a result for the next {@link #publish}. Its answer's key-values are dropped, because the listeners' queues
     * would not count their memory.
     */
    private void addUnpublished(Request request, Applied result) {
        boolean isSmall = AnswerSize.isAlwaysZero(request.command()) || result.outcome() instanceof Outcome.Refused;
        applied.add(
                isSmall
                        ? result
                        : result.withOutcome(new Outcome.Done(result.outcome().revision())));
        unpublishedEvents += result.events().size();
        if (unpublishedEvents >= Applied.EVENTS_MAX) {
            publish();
        }
    }

    /**
     * Whether the next entry must wait until compacted history is freed. The writes in the log were admitted by nodes
     * that had already freed that history. Without the wait, a node that replays the log, or whose snapshot pins the
     * history, could hold many times the quota. An entry that only deletes or compacts never causes a wait.
     */
    boolean mustTrimFirst() {
        overgrown &= isAboveShare();
        if (overgrown && keyspace.trimmedRevision() >= keyspace.compactedRevision()) {
            overgrown = false;
            memory.requireRoomFor(keyspace.sizeBytes(), groups);
        }
        return overgrown;
    }

    /**
     * Whether the keyspace exceeds its share of the node's memory, by its size or by its use of the heap. Small keys,
     * with the tombstones that they may need, reach the heap limit before the size limit.
     */
    private boolean isAboveShare() {
        return keyspace.sizeInQuotaBytes() + keyspace.keyPaddingBytes() > dataBytesMax
                || keyspace.heapBytes() > dataBytesMax + dataBytesMax / 2;
    }

    /** Tells the listeners what was applied. */
    void publish() {
        if (!applied.isEmpty()) {
            List<Applied> published = applied;
            applied = new ArrayList<>();
            unpublishedEvents = 0;
            listeners.forEach(listener -> listener.applied(term, published));
        }
    }

    /** Whether a compaction was applied since the last call. */
    boolean hasJustCompacted() {
        long before = seenCompaction;
        seenCompaction = keyspace.compactedRevision();
        return seenCompaction != before;
    }

    /** Removes some superseded history; returns whether there is more. */
    boolean trim() {
        return keyspace.trim(TRIM_STEPS);
    }

    /** Captures the current state. */
    KeyspaceSnapshot capture() {
        return keyspace.capture();
    }

    /**
     * Captures the current state. If the keyspace has been {@linkplain #release released}, waits for the snapshot that
     * replaces it, and captures that.
     */
    CompletableFuture<KeyspaceSnapshot> captureWhenLoaded() {
        if (!keyspace.isReleased()) {
            return CompletableFuture.completedFuture(capture());
        }
        CompletableFuture<KeyspaceSnapshot> later = new CompletableFuture<>();
        captures.add(later);
        return later;
    }

    /**
     * Drops this machine's reference to the keys and leases, to make room for a snapshot's data. Returns the old
     * keyspace, which still has them.
     */
    Keyspace release() {
        publish();
        Keyspace old = keyspace;
        keyspace = old.released();
        return old;
    }

    /** Fails the captures that wait. */
    void stop() {
        captures.forEach(waiting -> waiting.completeExceptionally(ReplicationException.stopping()));
        captures.clear();
    }

    /** Replaces everything by a snapshot's content. */
    void install(Keyspace loaded) {
        publish();
        keyspace = loaded;
        listeners.forEach(StateMachineListener::restored);
        captures.forEach(waiting -> waiting.complete(capture()));
        captures.clear();
    }
}
