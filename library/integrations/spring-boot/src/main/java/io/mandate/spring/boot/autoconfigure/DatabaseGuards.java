package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.jdbc.TransactionalGuard;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The auto-configured {@link TransactionalGuards} for the application's data source. Unless table creation is switched
 * off, it tries to create the guards' tables at startup, so that creating a guard later normally needs no connection.
 * Guards may be created inside transactions, and transactions that each wait for a second connection can exhaust the
 * pool. Thread-safe.
 */
final class DatabaseGuards implements TransactionalGuards {

    private final DataSource dataSource;
    private final PlatformTransactionManager transactions;
    private final GuardProperties properties;
    private volatile boolean hasTables;

    DatabaseGuards(DataSource dataSource, PlatformTransactionManager transactions, GuardProperties properties) {
        this.dataSource = dataSource;
        this.transactions = transactions;
        this.properties = properties;
        try {
            of(GuardProperties.ANY_RESOURCE);
        } catch (RuntimeException notYet) {
            // An application may start without its database. Its first guard tries again, and reports the failure.
        }
    }

    @Override
    public TransactionalGuard of(String resource) {
        try {
            JdbcGuard guard = properties.guard(dataSource, resource);
            if (properties.createTables() && mayLackTables()) {
                guard.createTables();
                hasTables = true;
            }
            return properties.applyTo(new TransactionalGuard(guard, dataSource, transactions));
        } catch (IllegalArgumentException | GuardException refused) {
            throw new MandateConfigurationException(refused, "Check the properties mandate.guard.*.");
        }
    }

    boolean hasTables() {
        return hasTables;
    }

    /**
     * Returns whether the guards' tables may still have to be created. A routing data source may lead to another
     * database each time, so the answer is true for it unless the thread already has one of its connections.
     */
    private boolean mayLackTables() {
        return !hasTables
                || (dataSource instanceof AbstractRoutingDataSource
                        && !TransactionSynchronizationManager.hasResource(dataSource));
    }
}
