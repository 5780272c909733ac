package io.mandate.testkit;

import io.mandate.election.store.Watch;

/**
 * A watch on a key prefix of a {@link SimulatedStore}. Its notifications are subject to the simulated latency, losses,
 * stalls and partitions, and several changes may be merged into one notification.
 */
final class SimulatedWatch implements Watch {
    private final SimulatedStore store;
    private final SimulatedConnection connection;
    private final String prefix;
    private final Runnable changed;
    private boolean callPlanned;
    private boolean closed;

    SimulatedWatch(SimulatedStore store, SimulatedConnection connection, String prefix, Runnable changed) {
        this.store = store;
        this.connection = connection;
        this.prefix = prefix;
        this.changed = changed;
    }

    void changed(String key) {
        if (key.startsWith(prefix) && !store.happens(store.faults().watchCallsLost())) {
            callOnceWhenPossible();
        }
    }

    /**
     * Schedules one notification, unless one is pending. It is delayed until any stall or partition has ended. This is
     * called after a change, and also after an outage of the connection or the watches, since changes may have been
     * missed.
     */
    void callOnceWhenPossible() {
        if (!callPlanned && !closed) {
            callPlanned = true;
            store.time().after(store.latencyNanos(), this::arrive);
        }
    }

    private void arrive() {
        long possibleNanos = Math.max(store.watchesStalledUntilNanos(), connection.partitionedUntilNanos());
        long waitNanos = possibleNanos - store.time().nanos();
        if (waitNanos > 0) {
            store.time().after(waitNanos, this::arrive);
            return;
        }
        callPlanned = false;
        connection.process().deliver(() -> {
            if (!closed) {
                changed.run();
            }
        });
    }

    @Override
    public void close() {
        closed = true;
        store.remove(this);
        connection.forget(this);
    }
}
