package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.pools.Pools;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * What a borrowing has done that its pool would undo when the connection is closed. A {@link Streak} goes on only if
 * there is nothing to undo, so it needs to know nothing of how a pool resets its connections. Thread-safe.
 */
final class Traces {
    private final AtomicInteger openStatements = new AtomicInteger();
    private volatile @Nullable Boolean readOnly;
    private volatile boolean hasOthers;

    /** MySQL's driver cannot tell this: it forgets an open transaction at a ping or a streamed result. */
    private volatile boolean hasSentSinceCommit;

    void ofCall(String name, Object[] arguments) {
        switch (name) {
            case "setAutoCommit", "setSavepoint" -> {}
            case "commit" -> hasSentSinceCommit = false;
            case "rollback" -> hasSentSinceCommit &= arguments.length > 0;
            case "setReadOnly" -> readOnly = (Boolean) arguments[0];
            case "unwrap", "abort", "beginRequest", "endRequest" -> add();
            default -> {
                if (name.startsWith("set")) {
                    add();
                }
            }
        }
    }

    /** Notes something whose effect is unknown, such as a failure. */
    void add() {
        hasOthers = true;
    }

    void statementSent() {
        hasSentSinceCommit = true;
    }

    void statementOpened() {
        openStatements.incrementAndGet();
    }

    void statementClosed() {
        openStatements.decrementAndGet();
    }

    boolean areNone(Borrowing borrowing) throws SQLException {
        return !hasOthers
                && openStatements.get() == 0
                && !borrowing.connection().isClosed()
                && (!hasSentSinceCommit || borrowing.connection().getAutoCommit())
                && Pools.areDefaults(borrowing.source(), borrowing.connection().getAutoCommit(), readOnly);
    }
}
