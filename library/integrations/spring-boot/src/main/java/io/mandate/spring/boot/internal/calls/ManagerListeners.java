package io.mandate.spring.boot.internal.calls;

import io.mandate.spring.boot.internal.calls.ThreadTransactions.Open;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * A bean post-processor that adds a listener to each {@link AbstractPlatformTransactionManager}. The listener reports
 * the start and end of transactions to {@link ThreadTransactions}.
 */
public final class ManagerListeners implements BeanPostProcessor {
    private final Runnable afterBegin;

    /** @param afterBegin runs on the thread of each new transaction, and must not throw */
    public ManagerListeners(Runnable afterBegin) {
        this.afterBegin = afterBegin;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.removeIf(Listener.class::isInstance);
            listeners.add(new Listener());
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    /** Listens to one transaction manager, and also serves as that manager's identity. */
    private final class Listener implements TransactionExecutionListener {
        @Override
        public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
            if (failure == null && execution.isNewTransaction()) {
                ThreadTransactions.begin(new Open(
                        this,
                        execution,
                        execution instanceof DefaultTransactionStatus status && status.isNewSynchronization()));
                afterBegin.run();
            }
        }

        /**
         * Checks that the terms on which the transaction relies are still held. Spring calls this after all
         * synchronizations, so the check also covers the calls that those have made.
         */
        @Override
        public void beforeCommit(TransactionExecution execution) {
            find(execution).ifPresent(open -> open.beforeCommit(execution.isReadOnly()));
            if (execution.isNewTransaction()) {
                SuspendedFence.beforeInnerCommit(execution.isReadOnly());
            }
        }

        @Override
        public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
            end(execution);
            LostSessions.completed(null);
        }

        @Override
        public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
            end(execution);
            LostSessions.completed(failure);
        }

        private static void end(TransactionExecution execution) {
            find(execution).ifPresent(open -> open.afterCompletion(TransactionSynchronization.STATUS_UNKNOWN));
        }

        private static Optional<Open> find(TransactionExecution execution) {
            return ThreadTransactions.open().stream()
                    .filter(each -> each.execution == execution)
                    .findFirst();
        }
    }
}
