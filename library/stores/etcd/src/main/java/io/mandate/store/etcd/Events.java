package io.mandate.store.etcd;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Runs the event handlers of a gRPC stream one at a time, and never nested. gRPC may invoke a callback from inside a
 * call to it, and a reentrant lock alone would let that callback see half-updated state. This class queues such an
 * event until the current handler has returned. Thread-safe.
 */
final class Events {
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final List<Runnable> calls = new ArrayList<>();

    /** Runs an event's handler now. If called from within another handler, it queues the new one to run afterwards. */
    void handle(Runnable event) {
        if (Thread.holdsLock(this)) {
            waiting.add(event);
            return;
        }
        List<Runnable> due;
        synchronized (this) {
            waiting.add(event);
            for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
                next.run();
            }
            due = List.copyOf(calls);
            calls.clear();
        }
        due.forEach(Runnable::run);
    }

    /**
     * Defers a call to outside code until the queued events are handled and the lock is released. Only a handler may
     * call this method.
     */
    void afterwards(Runnable call) {
        calls.add(call);
    }
}
