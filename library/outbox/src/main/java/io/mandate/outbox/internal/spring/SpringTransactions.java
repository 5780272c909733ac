package io.mandate.outbox.internal.spring;

import io.mandate.election.guard.GuardedAction;
import io.mandate.outbox.OutboxException;
import io.mandate.outbox.OutboxTransactions;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Joins and begins Spring's transactions. Spring still calls a transaction active in the callbacks after its commit,
 * and lends a connection also to a transaction of another database. So each transaction on the outbox's data source
 * gets a mark when it begins.
 */
final class SpringTransactions implements OutboxTransactions, TransactionExecutionListener {
    /** Spring suspends the mark with its transaction, and tells it of the commit before the application's callbacks. */
    private static final class Mark implements TransactionSynchronization {
        final List<Runnable> afterCommit = new ArrayList<>();
        final SpringTransactions owner;
        boolean hasCommitted;

        Mark(SpringTransactions owner) {
            this.owner = owner;
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            hasCommitted = true;
            afterCommit.forEach(Runnable::run);
        }
    }

    private final DataSource source;
    private final TransactionTemplate template;

    /** @param own begins the completions */
    SpringTransactions(
            DataSource source, PlatformTransactionManager own, Collection<ConfigurableTransactionManager> all) {
        this.source = source;
        this.template = new TransactionTemplate(own);
        all.stream()
                .filter(manager -> manager == own
                        || (manager instanceof ResourceTransactionManager other
                                && other.getResourceFactory() == source))
                .forEach(manager -> manager.addListener(this));
        if (!Boolean.TRUE.equals(template.execute(_ -> mark().isPresent()))) {
            throw new IllegalStateException(
                    "the outbox needs a transaction manager of its DataSource, such as that of JDBC or JPA, but has a "
                            + own.getClass().getName() + ": make the right manager and DataSource @Primary");
        }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure == null
                && transaction.isNewTransaction()
                && TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.hasResource(source)) {
            TransactionSynchronizationManager.registerSynchronization(new Mark(this));
        }
    }

    private Optional<Mark> mark() {
        return !TransactionSynchronizationManager.isSynchronizationActive()
                ? Optional.empty()
                : TransactionSynchronizationManager.getSynchronizations().stream()
                        .filter(Mark.class::isInstance)
                        .map(Mark.class::cast)
                        .filter(mark -> mark.owner == this && !mark.hasCommitted)
                        .findFirst();
    }

    @Override
    public Connection join(Runnable afterCommit) {
        Mark open = mark().orElseThrow(() ->
                new IllegalStateException("a message needs an open transaction on the outbox's DataSource: send it in"
                        + " the @Transactional method, the piece or the completion that"
                        + " decides on it, and not after the commit"));
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw new IllegalStateException("the transaction is read-only: send the message in one that may write");
        }
        open.afterCommit.add(afterCommit);
        return connection();
    }

    private Connection connection() {
        return ((ConnectionHolder) Objects.requireNonNull(TransactionSynchronizationManager.getResource(source)))
                .getConnection();
    }

    @Override
    public void inNew(List<GuardedAction<Connection>> steps) {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalStateException(
                    "complete begins the transaction, so call it outside any other: move the writes into it");
        }
        template.executeWithoutResult(status -> steps.forEach(step -> {
            try {
                step.run(connection());
            } catch (RuntimeException failure) {
                throw failure;
            } catch (Exception failure) {
                throw new OutboxException(
                        "the completion has failed: " + failure.getClass().getName(), failure);
            }
            status.flush();
        }));
    }
}
