package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The database-specific strategy for locking a resource's fence row and writing a term's fencing token into it.
 * Thread-safe.
 */
public interface FenceLock {
    /**
     * Makes one attempt to lock the row. One statement suffices if the row already belongs to the term. Otherwise the
     * row is read and checked against the term, and replaced if it has not changed in a way that affects the check.
     *
     * @return what was written; null if another transaction has changed the row in between
     */
    @Nullable
    Claim lock(FenceTable table, Claim claim) throws SQLException;

    /** Whether a new leader terminates the sessions of former leaders; see {@link Eviction}. */
    boolean evicts();

    /**
     * Whether the transaction may already read from an older snapshot, which the database would keep using after the
     * row is locked. The default is false, because most databases fail a write to a row that has changed since the
     * snapshot.
     */
    default boolean mayHaveSnapshot(Connection connection) throws SQLException {
        return false;
    }

    /** Called before a transaction that the guard manages, while no transaction is open on the connection. */
    default void beforeTransaction(FenceTable table, Term term) throws SQLException {}

    /** Runs {@link FenceTable#unmarking}, and returns whether the row had the mark. */
    default boolean unmark(Connection connection, Sql unmarking, Duration timeout) throws SQLException {
        return unmarking.write(connection, timeout) > 0;
    }
}
