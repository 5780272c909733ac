package io.mandate.store.etcd;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * The way into the state of a stream: one event at a time. gRPC may call back while it is being called, and a lock
 * would let that call in, into a state that is half changed. Here it waits until the present event is complete.
 * Thread-safe.
 */
final class Events {
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final List<Runnable> calls = new ArrayList<>();

    /** Handles an event now; from within another one, right after that. */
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

    /** For an event: calls the code of others when all events are complete, under no lock. */
    void afterwards(Runnable call) {
        calls.add(call);
    }
}
