package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A database's way to lock the row of a fence and to write a term into it. Thread-safe. */
interface FenceLock {
    /**
     * Tries once. One statement suffices if the row is the term's already. Otherwise the row is read and judged, and
     * replaced if it is still the row that was judged.
     *
     * @return what was written; null if another transaction has changed the row in between
     */
    @Nullable
    Claim lock(FenceTable table, Claim claim) throws SQLException;

    /** Called on a connection of the guard's own, before the first statement of its transaction. */
    default void beforeTransaction(FenceTable table, Term term) {}

    /** Whether a successor ends the transactions of its predecessors. */
    boolean evicts();
}
