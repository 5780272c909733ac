package io.mandate.outbox;

import io.mandate.election.guard.GuardedAction;
import java.sql.Connection;

/**
 * One attempt to deliver a message, as its handler sees it.
 *
 * @apiNote For applications with jobs.
 */
public interface Delivery {
    /** Where a test can pause a handler. */
    enum Step {
        /** The message is claimed, and its handler has not begun. */
        BEFORE_CALL,
        /** The handler has called {@link Delivery#complete}, or has returned without it. */
        BEFORE_COMPLETION,
        /** The work within {@link Delivery#complete} has written, and its transaction is open. */
        BEFORE_COMMIT
    }

    /**
     * Returns a random UUID that is the same in each attempt. Send it with the call, so that the service drops repeats.
     */
    String idempotencyKey();

    /** Returns the attempt's number, which grows from 1 but may leave numbers out. */
    int attempt();

    /**
     * Runs work in a new transaction of the framework that also finishes the message, so its writes commit exactly
     * once. After a deadlock or a serialization failure, the work runs again in another transaction. Once this method
     * has returned, an exception of the handler retries nothing. If it throws, the attempt has failed, even if the
     * handler catches that.
     *
     * @throws OutboxException if another attempt has replaced this one, or the database has failed
     * @throws IllegalStateException if a transaction is open, or if the outbox has no framework
     */
    void complete(Runnable work);

    /** As {@link #complete(Runnable)}, with the transaction's connection. It needs no framework. */
    void completeWith(GuardedAction<Connection> work);
}
