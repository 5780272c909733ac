package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import io.mandate.election.internal.sql.MySqlSession;
import io.mandate.election.internal.sql.Recent;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets only one writer of a term wait in InnoDB for a fence that may not be committed yet. If its creator rolls back,
 * each waiter inherits a lock on the gap, and two of them then deadlock on their inserts. The victim would lose its
 * whole transaction. The writers of a term are in one process, so the others wait here. Thread-safe.
 */
final class FirstWriters {
    private record Key(String database, String table, String resource, String election, long token) {}

    private static final Recent<Key, FirstWriters> QUEUES = new Recent<>(4_096);

    private final ReentrantLock queue = new ReentrantLock(true);

    /** The id of the thread that has created the row. It must not queue behind those that wait for it. */
    private volatile long creator = -1;

    private volatile boolean isCommitted;

    private FirstWriters() {}

    /** A writer's turn to wait for the row. */
    final class Turn implements AutoCloseable {
        /** Called when the writer has the row. A row that a new transaction or another thread finds is committed. */
        void locked(Claim claim) {
            if (claim.creates()) {
                creator = Thread.currentThread().getId();
                isCommitted = false;
            } else if (!isCreator() || !claim.mayHaveSnapshot()) {
                isCommitted = true;
            }
        }

        @Override
        public void close() {
            if (queue.isHeldByCurrentThread()) {
                queue.unlock();
            }
        }
    }

    /** Returns after the lock timeout at the latest. The writer then waits in the database, which has the last word. */
    static Turn await(FenceTable table, Term term) throws SQLException {
        Key key = new Key(
                MySqlSession.database(table.connection()),
                table.name(),
                table.resource(),
                term.election(),
                term.token());
        FirstWriters writers = QUEUES.computeIfAbsent(key, first -> new FirstWriters());
        if (!writers.isCommitted && !writers.isCreator()) {
            try {
                boolean unused = writers.queue.tryLock(table.timeout().toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return writers.new Turn();
    }

    private boolean isCreator() {
        return creator == Thread.currentThread().getId();
    }
}
