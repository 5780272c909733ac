package io.mandate.spring.boot.internal.calls;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tracks the open Spring transactions of each thread, so that the lock or leadership of a call stays held until they
 * complete. It is a separate class because spring-tx is an optional dependency.
 *
 * <p>Spring's transaction synchronization shows only the innermost transaction, and the Kafka and JMS managers turn it
 * off. So {@link ManagerListeners} reports the transactions of every manager that is a bean. Other transactions,
 * including those that a container has begun, are found through synchronization.
 */
final class ThreadTransactions {
    /** This thread's open transactions, with the outermost first; null if there are none. */
    private static final ThreadLocal<@Nullable List<Open>> OPEN = new ThreadLocal<>();

    private static final Object UNKNOWN_MANAGER = new Object();

    static CallerTransactions current() {
        boolean isActual = TransactionSynchronizationManager.isActualTransactionActive();
        if (isActual
                && TransactionSynchronizationManager.isSynchronizationActive()
                && open().stream().noneMatch(each -> each.synchronizes && !each.suspended)) {
            begin(new Open(UNKNOWN_MANAGER, null, true));
        }
        List<Open> open = open();
        List<TransactionAdmissions> active = new ArrayList<>();
        Set<Object> managers = new HashSet<>();
        for (int i = open.size() - 1; i >= 0; i--) {
            Open each = open.get(i);
            // Only the innermost transaction of each manager is active, because a manager suspends its own transaction
            // when it starts another. The thread's innermost transaction is also inactive if it was suspended for work
            // without a transaction. Starting a transaction of another manager suspends only the synchronization, so
            // the call can still write in the first manager's transaction.
            boolean isLeftOut = i == open.size() - 1 && each.suspended && !isActual;
            if (managers.add(each.manager) && !isLeftOut) {
                active.add(each.admissions);
            }
        }
        return new CallerTransactions(open.stream().map(each -> each.admissions).toList(), active);
    }

    /**
     * Returns this thread's open transactions, and drops completed ones, which JTA may have ended on another thread.
     */
    static List<Open> open() {
        List<Open> open = OPEN.get();
        if (open != null) {
            open.removeIf(each -> each.admissions.isCompleted());
        }
        if (open == null || open.isEmpty()) {
            OPEN.remove();
            return new ArrayList<>();
        }
        return open;
    }

    static void begin(Open transaction) {
        if (transaction.synchronizes) {
            TransactionSynchronizationManager.registerSynchronization(transaction);
        }
        List<Open> open = open();
        open.add(transaction);
        OPEN.set(open);
    }

    /** One open transaction. A savepoint does not count as a transaction. */
    static final class Open implements TransactionSynchronization {
        final TransactionAdmissions admissions = new TransactionAdmissions();
        final Object manager;
        final @Nullable TransactionExecution execution;
        final boolean synchronizes;
        boolean suspended;

        Open(Object manager, @Nullable TransactionExecution execution, boolean synchronizes) {
            this.manager = manager;
            this.execution = execution;
            this.synchronizes = synchronizes;
        }

        @Override
        public void suspend() {
            suspended = true;
        }

        @Override
        public void resume() {
            suspended = false;
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (!readOnly) {
                admissions.requireHeld();
            }
        }

        /**
         * Releases the transaction's admissions, and waits for that so that they do not block the caller's next
         * attempt.
         */
        @Override
        public void afterCompletion(int status) {
            admissions.complete().join();
            open();
        }
    }
}
