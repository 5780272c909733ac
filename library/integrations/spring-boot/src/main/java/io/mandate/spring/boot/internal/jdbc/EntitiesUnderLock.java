package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.LockGuard;
import io.mandate.election.guard.jdbc.ReadTime;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.spring.boot.internal.jpa.EarlierEntities;
import io.mandate.spring.boot.internal.jpa.EntityRefresh;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refreshes the JPA entities that a thread had before it took a guarded lock. JPA answers reads from them without a
 * statement, so the lock's fence is passed as soon as there is a transaction. Confined to the call's thread.
 */
public final class EntitiesUnderLock {
    private static final ThreadLocal<@Nullable EntitiesUnderLock> INNERMOST = new ThreadLocal<>();

    /** What the locks of one transaction share. */
    private static final class OfTransaction implements TransactionSynchronization {
        final EarlierEntities entities = EarlierEntities.failingOnlyInUse();

        @Nullable
        RuntimeException failure;

        static OfTransaction current() {
            for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
                if (each instanceof OfTransaction present) {
                    return present;
                }
            }
            OfTransaction first = new OfTransaction();
            TransactionSynchronizationManager.registerSynchronization(first);
            return first;
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (failure != null) {
                throw failure;
            }
        }
    }

    private final Term term;
    private final boolean trustsFence;
    private final @Nullable EntitiesUnderLock outer = INNERMOST.get();
    private boolean isRefreshedForReads;
    private boolean isRefreshedBehindFence;

    private EntitiesUnderLock(Term term, boolean trustsFence) {
        this.term = term;
        this.trustsFence = trustsFence;
    }

    static ThreadScope follow(Term term, EntityRefresh refresh, boolean joinsCaller) {
        if (refresh == EntityRefresh.NEVER || !EarlierEntities.exist()) {
            return ThreadScope.NONE;
        }
        EntitiesUnderLock call =
                new EntitiesUnderLock(term, refresh == EntityRefresh.IF_IN_DOUBT && !UnfencedLocks.include(term));
        if (joinsCaller) {
            call.refresh();
        }
        INNERMOST.set(call);
        return () -> INNERMOST.set(call.outer);
    }

    /** Never throws, because Spring would leave the new transaction open. Its commit fails instead. */
    public static void transactionHasBegun() {
        try {
            for (EntitiesUnderLock call = INNERMOST.get(); call != null; call = call.outer) {
                call.refresh();
            }
        } catch (RuntimeException failure) {
            OfTransaction.current().failure = failure;
        }
    }

    private void refresh() {
        boolean isReadOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        if (isRefreshedBehindFence
                || (isReadOnly && isRefreshedForReads)
                || !TransactionSynchronizationManager.isSynchronizationActive()
                || Unguarded.isDeclared()
                || !EarlierEntities.exist()) {
            return;
        }
        EarlierEntities entities = OfTransaction.current().entities;
        BoundConnections.forEach((source, connection) -> {
            if (!EarlierEntities.existOn(source)) {
                return;
            }
            ReadTime loaded = trustsFence ? EarlierEntities.readTime(source) : ReadTime.unknown();
            if (isReadOnly || LockGuard.passAfter(loaded, connection, term)) {
                entities.refresh(source, connection);
            }
            isRefreshedForReads = true;
            isRefreshedBehindFence = !isReadOnly && !entities.areOutdated();
        });
    }
}
