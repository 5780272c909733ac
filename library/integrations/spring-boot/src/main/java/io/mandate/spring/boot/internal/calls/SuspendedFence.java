package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.internal.shared.Callers;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.jdbc.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Detects work that suspends a transaction which a {@code TransactionalGuard} protects, as {@code REQUIRES_NEW} does,
 * and so writes outside the guard. That may be intended, so it normally causes only a warning. But the inner work
 * fails, at its start or before its commit, if the term has ended or a new leader has terminated the outer
 * transaction's session. Work inside {@code Unguarded.run} is exempt, and so is the commit of a read-only transaction.
 * Confined to the transaction's thread.
 */
public final class SuspendedFence implements TransactionSynchronization {
    private static final ThreadLocal<@Nullable SuspendedFence> INNERMOST = new ThreadLocal<>();
    private static final int PING_SECONDS = 10;

    private static final CallerWarning LEAVES = new CallerWarning(
            SuspendedFence.class,
            "work-leaves-fence",
            "its writes can happen twice, or come from a replaced leader",
            "let it join the guarded transaction, or call it in Unguarded.run");

    private final Set<Term> terms = new HashSet<>();
    private @Nullable Connection connection;
    private @Nullable SuspendedFence outer;

    /** Whether the inner work has shown that it only reads, or has a fence of its own. */
    private boolean innerIsSafe;

    private SuspendedFence() {}

    /** Starts to monitor the current transaction, which is about to be fenced. */
    public static SuspendedFence register() {
        SuspendedFence suspended = INNERMOST.get();
        if (suspended != null) {
            suspended.innerIsSafe = true;
        }
        SuspendedFence fence = new SuspendedFence();
        TransactionSynchronizationManager.registerSynchronization(fence);
        return fence;
    }

    /** Notes a term that has fenced the transaction. */
    public void add(Term term, Connection fenced) {
        terms.add(term);
        connection = fenced;
    }

    /** Throws if the committing transaction has suspended a fenced transaction whose term or session is lost. */
    public static void beforeInnerCommit(boolean readOnly) {
        SuspendedFence suspended = INNERMOST.get();
        if (suspended == null) {
            return;
        }
        if (readOnly) {
            suspended.innerIsSafe = true;
        } else {
            suspended.requireHeld();
        }
    }

    /** Runs first, so that no other synchronization is already suspended if {@link #suspend} throws. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        requireHeld();
        innerIsSafe = false;
        outer = INNERMOST.get();
        INNERMOST.set(this);
    }

    @Override
    public void resume() {
        INNERMOST.set(outer);
        if (connection != null && !innerIsSafe && !Unguarded.isDeclared()) {
            LEAVES.log();
        }
    }

    /** Stops monitoring, because work that runs after the commit does not bypass the guard. */
    @Override
    public void beforeCompletion() {
        connection = null;
    }

    private void requireHeld() {
        Connection fenced = connection;
        if (fenced == null || Unguarded.isDeclared()) {
            return;
        }
        terms.forEach(term -> term.requireValid(Duration.ZERO));
        SQLException cause = null;
        try {
            if (isAlive(fenced)) {
                return;
            }
        } catch (SQLException lost) {
            cause = lost;
        }
        throw new GuardException(
                Callers.inApplication() + " may not write, because the guarded transaction around it has lost its"
                        + " session, perhaps to a successor; to write all the same, call it in Unguarded.run",
                cause);
    }

    private static boolean isAlive(Connection fenced) throws SQLException {
        if (!"MySQL".equals(fenced.getMetaData().getDatabaseProductName())) {
            return fenced.isValid(PING_SECONDS);
        }
        // Test with a query instead of a ping. If the application is streaming rows, a ping makes Connector/J close the
        // connection, whereas a query is only refused.
        try (Statement statement = fenced.createStatement()) {
            return statement.execute("SELECT 1");
        } catch (SQLException refused) {
            // Count "query interrupted" as a lost session, because MySQL may report nothing else while it ends a
            // session.
            boolean interrupted = "70100".equals(refused.getSQLState());
            return !fenced.isClosed() && !interrupted && !SqlStates.isOutage(refused);
        }
    }
}
