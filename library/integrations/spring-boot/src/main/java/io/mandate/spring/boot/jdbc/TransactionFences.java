package io.mandate.spring.boot.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.LockGuard;
import io.mandate.election.guard.jdbc.ReadTime;
import io.mandate.spring.boot.internal.calls.LostSessions;
import io.mandate.spring.boot.internal.calls.SuspendedFence;
import io.mandate.spring.boot.internal.jdbc.EarlierReads;
import io.mandate.spring.boot.internal.jdbc.UnfencedLocks;
import io.mandate.spring.boot.internal.jpa.EarlierEntities;
import io.mandate.spring.boot.internal.jpa.EntityRefresh;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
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
    /** One fence of the transaction, by one guard for one term. The {@code number} counts the fences from 1. */
    private record Fence(JdbcGuard guard, JdbcTemplate jdbc, Term term, long number, FencedTransaction transaction) {}

    /** The transaction's fences, in the order in which they were entered. */
    private final List<Fence> fences = new ArrayList<>();

    /** How many fences were entered before each savepoint. A savepoint without an entry is older than all fences. */
    private final IdentityHashMap<Object, Long> enteredBefore = new IdentityHashMap<>();

    private final SuspendedFence suspension = SuspendedFence.register();

    private final EarlierEntities entities = EarlierEntities.failingAtOnce();

    private long entered;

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

    /** Fences the transaction, and registers the fence to be checked again before the commit. */
    FencedTransaction enter(JdbcGuard guard, JdbcTemplate jdbc, Term term, Connection connection, EntityRefresh refresh)
            throws SQLException {
        EarlierReads.fenced();
        LockGuard.acceptOldSnapshot(connection, term);
        for (Fence fence : fences) {
            if (fence.guard == guard && fence.term == term && fence.transaction.isFenced()) {
                fence.transaction.enter(connection);
                return fence.transaction;
            }
        }
        fences.removeIf(fence -> fence.guard == guard && fence.term == term);
        boolean isPassed = fences.stream()
                .anyMatch(each -> each.term == term
                        && each.transaction.isFenced()
                        && each.guard.resource().equals(guard.resource()));
        FencedTransaction held = guard.transaction(term);
        fences.add(new Fence(guard, jdbc, term, ++entered, held));
        DataSource dataSource = Objects.requireNonNull(jdbc.getDataSource());
        boolean refreshes = !isPassed && refresh != EntityRefresh.NEVER;
        boolean trustsFence = refreshes && refresh == EntityRefresh.IF_IN_DOUBT && !UnfencedLocks.include(term);
        boolean mayBeOutdated = true;
        if (EarlierEntities.arePossible()) {
            ReadTime loaded = trustsFence ? EarlierEntities.readTime(dataSource) : ReadTime.unknown();
            mayBeOutdated = held.enterAfter(loaded, connection);
        } else {
            held.enter(connection);
        }
        suspension.add(term, connection);
        if (refreshes && mayBeOutdated) {
            entities.refresh(dataSource, connection);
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
                fence.transaction.undone();
            }
        }
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        for (int i = fences.size() - 1; i >= 0; i--) {
            Fence fence = fences.get(i);
            fence.jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                fence.transaction.beforeCommit(connection);
                return true;
            });
        }
    }

    /**
     * Notifies the fences of the commit in reverse order, which is the order in which {@link #beforeCommit} confirmed
     * them. If a resource has several fences, its first fence wrote the fence row last, and so must be notified last.
     */
    @Override
    public void afterCommit() {
        for (int i = fences.size() - 1; i >= 0; i--) {
            fences.get(i).transaction.committed();
        }
    }

    /**
     * Arranges a check for whether a successor has terminated this transaction. The check takes time, so it covers only
     * one fence: the fence of a term that has ended, or else the oldest fence.
     */
    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_UNKNOWN && !fences.isEmpty()) {
            Fence ended = fences.stream()
                    .filter(each -> each.term.remaining().isZero())
                    .findFirst()
                    .orElse(fences.getFirst());
            LostSessions.suspect(ended.transaction::sessionLost);
        }
    }
}
