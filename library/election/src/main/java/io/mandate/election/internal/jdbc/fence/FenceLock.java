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
     * Tries once. One statement suffices if the row is the term's already. Otherwise the row is read and judged, and
     * replaced if it is still the row that was judged.
     *
     * @return what was written; null if another transaction has changed the row in between
     */
    @Nullable
    Claim lock(FenceTable table, Claim claim) throws SQLException;

    /** Whether a new leader terminates the sessions of former leaders; see {@link Eviction}. */
    boolean evicts();

    /**
     * Whether the transaction may have a snapshot already, which the database would keep past the lock. Most databases
     * fail the write of a row that has changed since the snapshot.
     */
    default boolean mayHaveSnapshot(Connection connection) throws SQLException {
        return false;
    }

    /** Called on a connection of the guard's own, while no transaction is under way on it. */
    default void beforeTransaction(FenceTable table, Term term) throws SQLException {}

    /** Runs {@link FenceTable#unmarking}, and returns whether the row had the mark. */
    default boolean unmark(Connection connection, Sql unmarking, Duration timeout) throws SQLException {
        return unmarking.write(connection, timeout) > 0;
    }
}
