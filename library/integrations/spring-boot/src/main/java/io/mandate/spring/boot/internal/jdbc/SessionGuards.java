package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.guard.GuardException;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.properties.JobSettings;
import io.mandate.spring.boot.internal.properties.JobSettings.SessionGuarding;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.ScopeNotActiveException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Supplies the application's {@link SessionGuard}, and rejects configurations in which that guard could not stop a
 * stale leader's writes. Thread-safe.
 */
public final class SessionGuards {
    private static final Logger LOG = LoggerFactory.getLogger(SessionGuards.class);
    private static final String FEATURE_NOT_SUPPORTED = "0A000";

    private final ListableBeanFactory beans;
    private final SessionGuarding guarding;
    private final SingletonSupplier<Boolean> checked = SingletonSupplier.of(this::checkDataSources);

    /** The guard, which knows the data sources that were checked so far. */
    private volatile SessionGuard guard;

    /** The only or primary data source, once it is checked; null if it routes to others. */
    private volatile @Nullable WatchedDataSource main;

    /** @param settings applies the properties to a guard */
    public SessionGuards(ListableBeanFactory beans, SessionGuarding guarding, UnaryOperator<SessionGuard> settings) {
        this.beans = beans;
        this.guarding = guarding;
        this.guard = settings.apply(SessionGuard.on());
    }

    public SessionGuard guard() {
        return guard;
    }

    /**
     * Checks each data source, once for all jobs.
     *
     * @throws IllegalArgumentException if a data source cannot be guarded
     */
    public void check() {
        checked.obtain();
    }

    /** Checks what the application's other beans and migrations decide, if any work has asked for the guard. */
    public void checkAfterStartup() {
        WatchedDataSource watched = main;
        if (watched == null) {
            return;
        }
        beans.getBeansOfType(DataSourceTransactionManager.class, false, false).forEach((name, manager) -> {
            if (manager.getDataSource() == watched.unwatched()) {
                throw new MandateConfigurationException(
                        "The transaction manager '" + name
                                + "' has the object behind the DataSource bean, so its transactions would have no"
                                + " guard.",
                        "Inject the DataSource bean into its @Bean method.");
            }
        });
        try {
            guard.requireTables(watched);
        } catch (GuardException missing) {
            throw new MandateConfigurationException(
                    missing, "Do one of these, or set guarded = false on Mandate's annotations.");
        }
    }

    private boolean checkDataSources() {
        List<String> names = List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, DataSource.class));
        Set<String> unguarded = guarding.unguardedDataSources();
        if (!names.containsAll(unguarded)) {
            throw new IllegalArgumentException(JobSettings.UNGUARDED_DATA_SOURCES + " names " + unguarded
                    + ", but the data sources are " + names + ": list only the names of these beans");
        }
        if (ClassUtils.isPresent(
                        "jakarta.transaction.UserTransaction", getClass().getClassLoader())
                && beans.getBeanNamesForType(JtaTransactionManager.class, true, false).length > 0) {
            throw new IllegalArgumentException("a JTA transaction can commit after its session has ended, so the guard"
                    + " cannot stop it: use local transactions");
        }
        names.stream()
                .filter(name -> !unguarded.contains(name) && !ScopedProxyUtils.isScopedTarget(name))
                .sorted(Comparator.comparing(name -> !isMain(name)))
                .forEach(this::check);
        return true;
    }

    private void check(String name) {
        DataSource dataSource = beans.getBean(name, DataSource.class);
        if (dataSource instanceof ScopedObject scoped) {
            try {
                dataSource = (DataSource) scoped.getTargetObject();
            } catch (ScopeNotActiveException checkedAtFirstUse) {
                return;
            }
        }
        if (dataSource instanceof TransactionAwareDataSourceProxy aware
                && aware.getTargetDataSource() instanceof WatchedDataSource target) {
            dataSource = target;
        }
        String orLeaveOut = ". If jobs need no guard on it, name it in " + JobSettings.UNGUARDED_DATA_SOURCES;
        try {
            WatchedDataSource watched = watched(dataSource, name, orLeaveOut);
            guard = guard.and(watched);
            if (isMain(name) && Tenants.routingIn(dataSource) == null) {
                main = watched;
            }
        } catch (GuardException unfit) {
            // Only the guard's statements have failed. Jobs may never use a further data source, so that need not stop
            // the start.
            if (unfit.getCause() instanceof SQLException reason
                    && FEATURE_NOT_SUPPORTED.equals(reason.getSQLState())
                    && !isMain(name)) {
                LOG.warn(
                        "data-source-cannot-be-guarded bean={} consequence=\"a session-guarded job fails when it"
                                + " uses this data" + " source\" cause=\"{}\"",
                        LogText.word(name),
                        LogText.escaped(unfit.getMessage() + orLeaveOut));
                return;
            }
            throw new IllegalArgumentException("data source '" + name + "': " + unfit.getMessage() + orLeaveOut, unfit);
        }
    }

    /** Whether the bean is the only data source, or the primary one. */
    private boolean isMain(String name) {
        return beans.getBeanProvider(DataSource.class).getIfUnique() == beans.getBean(name);
    }

    /**
     * Returns the proxy through which the guard sees a data source's connections. It may have to be unwrapped, because
     * another post-processor may have wrapped it.
     */
    private static WatchedDataSource watched(DataSource dataSource, String name, String orLeaveOut) {
        try {
            return dataSource instanceof WatchedDataSource watched
                    ? watched
                    : dataSource.unwrap(WatchedDataSource.class);
        } catch (SQLException | RuntimeException unwatched) {
            throw new IllegalArgumentException(
                    "the guard cannot see the connections of data source '" + name + "': make it a bean of this"
                            + " context on which no post-processor depends, and let the @Bean method of the job return"
                            + " the job's class" + orLeaveOut,
                    unwatched);
        }
    }
}
