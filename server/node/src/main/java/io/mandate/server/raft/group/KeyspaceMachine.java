package io.mandate.server.raft.group;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.raft.ApplyMeters;
import io.mandate.server.raft.StateMachineListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Applies committed requests to the keyspace and notifies the listeners. Runs on the node's loop; the keyspace can be
 * read by any thread.
 */
final class KeyspaceMachine {
    /** History entries removed in one step: well below a millisecond of work. */
    private static final int TRIM_STEPS = 1_000;

    private final List<StateMachineListener> listeners = new CopyOnWriteArrayList<>();
    private final ApplyMeters meters = new ApplyMeters();
    private volatile Keyspace keyspace;

    /** What was applied in {@link #term} and not published yet. */
    private List<Applied> applied = new ArrayList<>();

    private long term;

    KeyspaceMachine(KeyspaceLimits limits) {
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

    /** Applies the requests of an entry, and returns their outcomes. */
    List<Outcome> apply(long index, long entryTerm, List<Request> requests) {
        if (entryTerm != term) {
            publish();
            term = entryTerm;
        }
        List<Outcome> outcomes = new ArrayList<>(requests.size());
        long startNanos = System.nanoTime();
        for (Request request : requests) {
            Applied result = keyspace.apply(index, entryTerm, request);
            long endNanos = System.nanoTime();
            meters.applied(request.command(), result, endNanos - startNanos);
            startNanos = endNanos;
            applied.add(result);
            outcomes.add(result.outcome());
            if (request.command() instanceof Command.FinishRecovery) {
                install(keyspace); // the revision has leapt without events
            }
        }
        return outcomes;
    }

    /** Tells the listeners what was applied. */
    void publish() {
        if (!applied.isEmpty()) {
            List<Applied> published = applied;
            applied = new ArrayList<>();
            listeners.forEach(listener -> listener.applied(term, published));
        }
    }

    /** Removes some superseded history; returns whether there is more. */
    boolean trim() {
        return keyspace.trim(TRIM_STEPS);
    }

    /** Captures the current state. */
    KeyspaceSnapshot capture() {
        return keyspace.capture();
    }

    /** Replaces everything by a snapshot's content. */
    void install(Keyspace loaded) {
        publish();
        keyspace = loaded;
        listeners.forEach(StateMachineListener::restored);
    }
}
