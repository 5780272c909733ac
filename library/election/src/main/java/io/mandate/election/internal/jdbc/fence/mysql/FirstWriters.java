package io.mandate.election.internal.jdbc.fence.mysql;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.Claim;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Recent;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Avoids an InnoDB deadlock between the first concurrent writes of a term. If the transaction that inserted a fence row
 * rolls back, each transaction waiting for the row inherits a gap lock, and two of them then deadlock on their own
 * inserts. So until the row is known to be committed, only one writer waits in the database. The others queue here,
 * which works because all writers of a term are in one process. Thread-safe.
 */
final class FirstWriters {
    private record Key(String database, String table, String resource, String election, long token) {}

    private static final Recent<Key, FirstWriters> QUEUES = new Recent<>(4_096);

    private final ReentrantLock queue = new ReentrantLock(true);

    /**
     * The id of the thread that has created the row. That thread must not queue behind writers that wait for its
     * transaction.
     */
    private volatile long creator = -1;

    private volatile boolean isCommitted;

    private FirstWriters() {}

    /** A writer's place at the head of the queue. Closing it lets the next writer proceed. */
    final class Place implements AutoCloseable {
        /**
         * Notes whether the row is known to be committed; called when the writer has locked the row. An existing row
         * must be committed if it is found by a new transaction, or by a thread that has not created it.
         */
        void locked(Claim claim) {
            if (claim.creates()) {
                creator = Thread.currentThread().threadId();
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

    /**
     * Waits for the head of the queue, for at most the lock timeout. After a timeout the writer proceeds and waits in
     * the database, whose row lock is what decides.
     */
    static Place await(FenceTable table, Term term) throws SQLException {
        Key key = new Key(
                MySqlSession.database(table.connection()),
                table.name(),
                table.resource(),
                term.election(),
                term.token());
        FirstWriters writers = QUEUES.computeIfAbsent(key, first -> new FirstWriters());
        if (!writers.isCommitted && !writers.isCreator()) {
            try {
                var _ = writers.queue.tryLock(table.timeout().toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return writers.new Place();
    }

    private boolean isCreator() {
        return creator == Thread.currentThread().threadId();
    }
}
