package io.mandate.election.internal.jdbc.locks;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.Optional;

/** Checks the term of a guarded lock, and words its refusals. */
final class LockTerms {
    private static final String OPT_OUT = "@WithLock(guarded = false)";

    private LockTerms() {}

    static void requireHeld(Term term) {
        try {
            term.requireValid(Duration.ZERO);
        } catch (TermEndedException over) {
            if (!over.reason().equals(Optional.of(TermEnd.OVERDUE))) {
                throw over;
            }
            throw new TermEndedException(
                    "the lock " + term.election() + " has passed its holdLimit, so its holder may not write: raise the"
                            + " limit, or set " + OPT_OUT + " if the work may go on without the lock",
                    TermEnd.OVERDUE);
        }
    }

    static boolean isReleased(Term term) {
        try {
            term.requireValid(Duration.ZERO);
            return false;
        } catch (TermEndedException over) {
            return over.reason().equals(Optional.of(TermEnd.RESIGNED));
        }
    }

    static SQLException outdated(Term term, SQLException conflict) {
        return new SQLTransactionRollbackException(
                "this transaction may have read before another holder of the lock " + term.election() + " wrote: run"
                        + " it again. To avoid this, take all locks before the first read, or use READ"
                        + " COMMITTED. If the"
                        + " locked work relies on no such read, set " + OPT_OUT,
                SqlFailures.SERIALIZATION_FAILURE,
                conflict);
    }

    static SQLException outlasted(Term term) {
        return new SQLException("this transaction has passed the fence of the lock " + term.election()
                + " and has stayed open after it, so the next holder may have ended it: commit"
                + " within the locked method, or let Spring manage the transaction");
    }
}
