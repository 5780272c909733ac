package io.mandate.spring.boot.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.spring.boot.internal.EarlierReads;
import io.mandate.spring.boot.internal.LostSessions;
import io.mandate.spring.boot.internal.SuspendedFence;
import io.mandate.spring.boot.internal.jpa.EarlierEntities;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Records which guards and terms have fenced one Spring transaction, and checks each of them again just before the
 * commit. The commit fails if a term has ended, and a fence that a rollback to a savepoint has undone is written again.
 * Confined to the transaction's thread.
 */
final class TransactionFences implements TransactionSynchronization {
    /** One guard and term. */
    private static final class Fence {
        private final JdbcGuard guard;
        private final JdbcTemplate jdbc;
        private final Term term;
        private final long number;

        /** Null if fencing has failed, a rollback to a savepoint has undone it, or it was confirmed. */
        private @Nullable FencedTransaction held;

        Fence(JdbcGuard guard, JdbcTemplate jdbc, Term term, long number) {
            this.guard = guard;
            this.jdbc = jdbc;
            this.term = term;
            this.number = number;
        }

        void requireHeld() {
            term.requireValid(Duration.ZERO);
            jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                if (held == null) {
                    // What the enclosing transaction wrote after the nested one failed is guarded all the same.
                    guard.fence(term, connection);
                } else {
                    held.confirm();
                    // A listener that runs before the commit, but after this, enters anew.
                    held = null;
                }
                return true;
            });
            term.requireValid(Duration.ZERO);
        }
    }

    /** The transaction's fences, in the order in which they were entered. */
    private final List<Fence> fences = new ArrayList<>();

    /** How many fences were entered before each savepoint. One that is missing is older than all of them. */
    private final IdentityHashMap<Object, Long> enteredBefore = new IdentityHashMap<>();

    private final SuspendedFence suspension = SuspendedFence.register();

    private final EarlierEntities entities = new EarlierEntities();

    private long entered;
    private boolean confirmed;

    private TransactionFences() {}

    /** Returns the instance for the current transaction, and registers one if there is none. */
    static TransactionFences current() {
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof TransactionFences present) {
                return present;
            }
        }
        TransactionFences first = new TransactionFences();
        TransactionSynchronizationManager.registerSynchronization(first);
        return first;
    }

    /** Fences the transaction, and has that checked before the commit. */
    FencedTransaction enter(
            JdbcGuard guard, JdbcTemplate jdbc, Term term, Connection connection, boolean refreshesEntities)
            throws SQLException {
        EarlierReads.fenced();
        for (Fence fence : fences) {
            if (fence.guard == guard && fence.term == term) {
                FencedTransaction held = fence.held;
                if (held != null) {
                    guard.fence(term, connection);
                    return held;
                }
                fences.remove(fence);
                break;
            }
        }
        boolean isPassed = fences.stream()
                .anyMatch(each -> each.term == term
                        && each.held != null
                        && each.guard.resource().equals(guard.resource()));
        Fence fence = new Fence(guard, jdbc, term, ++entered);
        fences.add(fence);
        FencedTransaction held = guard.enter(term, connection);
        fence.held = held;
        suspension.add(term, connection);
        if (refreshesEntities && !isPassed) {
            entities.refresh(Objects.requireNonNull(jdbc.getDataSource()), connection);
        }
        return held;
    }

    @Override
    public void savepoint(Object savepoint) {
        enteredBefore.put(savepoint, entered);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        long kept = enteredBefore.getOrDefault(savepoint, 0L);
        for (Fence fence : fences) {
            if (fence.number > kept) {
                fence.held = null;
            }
        }
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        for (int i = fences.size() - 1; i >= 0; i--) {
            fences.get(i).requireHeld();
        }
        confirmed = true;
    }

    /**
     * Arranges a check for whether a successor has terminated this transaction. It is skipped once all fences are
     * confirmed, because the commit may then have been sent. The check takes time, so it covers only one fence: that of
     * a term which has ended, or else the oldest.
     */
    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_UNKNOWN && !fences.isEmpty() && !confirmed) {
            Fence ended = fences.stream()
                    .filter(each -> each.term.remaining().isZero())
                    .findFirst()
                    .orElse(fences.get(0));
            LostSessions.suspect(failure -> ended.guard.throwIfEvicted(ended.term, failure));
        }
    }
}
