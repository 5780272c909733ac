package io.mandate.outbox;

import java.util.List;
import io.mandate.outbox.internal.table.State;
import io.mandate.outbox.internal.table.Claim;
import io.mandate.outbox.internal.table.Table;
import io.mandate.outbox.internal.table.Sends;
import io.mandate.outbox.internal.table.Claims;
import io.mandate.outbox.internal.table.Outcomes;
import io.mandate.outbox.internal.table.Leases;
import io.mandate.outbox.internal.table.Reports;
import java.sql.Connection;
import io.mandate.election.guard.GuardedAction;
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
     * Runs steps in one new transaction, and commits it unless one throws. The framework's pending writes are sent after each step.
     *
     * @throws IllegalStateException if the thread has a transaction
     */
    void inNew(List<GuardedAction<Connection>> steps) throws Exception;
}
