package io.mandate.election.internal.elections.loop;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A run-to-completion queue for the state machines of one event loop. A step that is posted while another one runs is
 * deferred until that has finished. So no machine is re-entered while the effects of any machine are being executed.
 * Confined to the loop.
 */
public final class Mailbox {
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean running;
    private @Nullable Throwable defect;

    /** An empty mailbox. */
    public Mailbox() {}

    /**
     * Runs a step now, or after the steps that are running or queued. When all steps have run, throws the first
     * exception that a step threw.
     */
    void post(Runnable step) {
        waiting.add(step);
        if (running) {
            return;
        }
        running = true;
        for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
            attempt(next);
        }
        running = false;
        Throwable first = defect;
        defect = null;
        switch (first) {
            case null -> {}
            case Error error -> throw error;
            case RuntimeException exception -> throw exception;
            default -> throw new IllegalStateException(first);
        }
    }

    /**
     * Runs a part of the present step. If the part fails, the other parts still run, because their state machine
     * assumes that all its effects are executed.
     */
    void attempt(Runnable part) {
        try {
            part.run();
        } catch (Throwable thrown) {
            if (defect == null) {
                defect = thrown;
            }
        }
    }
}
