package io.mandate.election.internal.jdbc.fence.postgres;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Labels a transaction with its resource and term, so that a new leader can find the transactions of former leaders.
 * The label consists of four shared advisory locks, which every role can see in {@code pg_locks} and which end with the
 * transaction.
 *
 * <p>The upper 32 bits of each lock key come from a hash of the resource's name. The lower 32 bits hold, in order: the
 * upper half of the fencing token; its lower half; a hash of the election, followed by the id of the counter that
 * issued the token; and 0.
 */
record PostgresTag(long highKey, long lowKey, long originKey) {
    static final long HALF = 0xFFFF_FFFFL;

    private static final int COUNTER_BITS = 14;

    static PostgresTag ofResource(String resource) {
        ByteBuffer hash = ByteBuffer.wrap(Eviction.hash(resource));
        // The two lowest bits keep the four keys apart.
        return new PostgresTag(
                hash.getInt() & (HALF - 3), (hash.getInt() & (HALF - 3)) + 1, (hash.getInt() & (HALF - 3)) + 2);
    }

    /**
     * Returns the batch tag of the term's election. A transaction that has fenced many resources takes this one tag in
     * place of the tags of all further resources.
     */
    static PostgresTag ofBatch(Term term) {
        return ofResource(" batch " + term.election());
    }

    /**
     * An SQL condition that takes the tag's locks, and is always true. It never waits, so that an application's own
     * lock with one of the keys cannot block a write. It uses the result of every call, because a planner may skip the
     * calls within {@code ARRAY[…] IS NOT NULL}.
     */
    Sql take(Term term) {
        String lock = "pg_try_advisory_xact_lock_shared(?)";
        return Sql.of(
                "cardinality(ARRAY[" + String.join(", ", lock, lock, lock, lock) + "]) > 0",
                high(term),
                (lowKey << 32) | (term.token() & HALF),
                (originKey << 32) | (electionOf(term) << COUNTER_BITS) | Eviction.counterOf(term),
                ofAnyTerm());
    }

    /**
     * Returns an SQL condition that is true if no other session has this tag. The condition takes exclusive locks,
     * which the caller must release at once.
     */
    Sql isNobodyElses(Term term) {
        return Sql.of("pg_try_advisory_xact_lock(?) AND pg_try_advisory_xact_lock(?)", ofAnyTerm(), high(term));
    }

    /**
     * Decodes a tag into a fence. A tag has only a hash of its election's name. If that hash differs from the hash of
     * the term's election, the tag is assumed to belong to the election's name before a move.
     */
    static Fence fenceOf(long token, long origin, Term term) {
        List<String> former = TermAccess.stateOf(term).origin().formerElections();
        String otherElection = former.isEmpty() ? "" : former.get(0);
        return new Fence(
                origin >>> COUNTER_BITS == electionOf(term) ? term.election() : otherElection,
                token,
                (origin % (1 << COUNTER_BITS)) << TermOrigin.TERM_BITS);
    }

    private long high(Term term) {
        return (highKey << 32) | (term.token() >>> 32);
    }

    private long ofAnyTerm() {
        return (highKey + 3) << 32;
    }

    private static long electionOf(Term term) {
        return Integer.toUnsignedLong(term.election().hashCode() * 0x9E37_79B9) >>> COUNTER_BITS;
    }
}
