package io.mandate.outbox;

import io.mandate.election.guard.GuardedAction;
import java.sql.Connection;
import java.util.List;

/**
 * The transactions of a framework, which an outbox joins and begins.
 *
 * @apiNote For integrations.
 */
public interface OutboxTransactions {
    /**
     * Returns the connection of this thread's transaction.
     *
     * @param afterCommit runs when that transaction has committed
     * @throws IllegalStateException unless the thread has an open transaction that may write to the outbox's database
     */
    Connection join(Runnable afterCommit);

    /**
     * Runs steps in one new transaction, and commits it unless one throws. The framework's pending writes are sent
     * after each step.
     *
     * @throws IllegalStateException if the thread has a transaction
     */
    void inNew(List<GuardedAction<Connection>> steps) throws Exception;
}
