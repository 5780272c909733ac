package io.mandate.spring.boot.internal;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import io.mandate.election.job.GuardedRuns;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates the JDBC guard for each {@code @GuardedJob}, and rejects configurations in which the guard could not protect
 * the job, such as a data source whose statements cannot be intercepted. Thread-safe.
 */
public final class JobGuards {
    /** The class of SQLStates for a database that cannot be reached. */
    private static final String NO_CONNECTION = "08";

    private final ListableBeanFactory beans;
    private final Function<DataSource, JdbcGuardBuilder> settings;
    private final boolean createsTables;
    private final boolean jobsRun;
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    /** @param jobsRun false if jobs are turned off, so that they need no database */
    public JobGuards(
            ListableBeanFactory beans,
            Function<DataSource, JdbcGuardBuilder> settings,
            boolean createsTables,
            boolean jobsRun) {
        this.beans = beans;
        this.settings = settings;
        this.createsTables = createsTables;
        this.jobsRun = jobsRun;
    }

    /**
     * Prepares a job. An application may start while its database is down; the first run then completes this.
     *
     * @throws IllegalArgumentException if the job cannot be guarded
     */
    public Supplier<GuardedRuns> of(String job, Object bean, Method method, String manager) {
        if (!names.add(job)) {
            throw new IllegalArgumentException("two guarded jobs have the name '" + job + "': rename one");
        }
        SingletonSupplier<GuardedRuns> runs =
                SingletonSupplier.of(() -> prepare(job, method, JobTransactions.of(beans, bean, method, manager)));
        try {
            if (jobsRun) {
                runs.obtain();
            }
        } catch (GuardException failure) {
            if (!(failure.getCause() instanceof SQLException cause
                    && String.valueOf(cause.getSQLState()).startsWith(NO_CONNECTION))) {
                throw new IllegalArgumentException(failure.getMessage(), failure);
            }
        }
        return runs::obtain;
    }

    /**
     * Returns the guard for a job as it is.
     *
     * @throws IllegalArgumentException if a data source cannot be guarded
     */
    public SessionGuard sessions() {
        SessionGuards guards = beans.getBean(SessionGuards.class);
        if (jobsRun) {
            guards.check();
        }
        return guards.guard();
    }

    private GuardedRuns prepare(String job, Method method, JobTransactions transactions) {
        WatchedDataSource watched;
        try {
            watched = transactions.dataSource().unwrap(WatchedDataSource.class);
        } catch (SQLException unwatched) {
            throw new IllegalArgumentException(
                    "the job cannot see the statements of its data source: make the data source a bean of this"
                            + " context, and let the @Bean method of the job return the job's class",
                    unwatched);
        }
        JdbcGuard guard = GuardedRuns.guardOf(job, settings.apply(transactions.dataSource()));
        if (createsTables) {
            guard.createTables();
        }
        return new GuardedRuns(guard, watched, transactions, method);
    }
}
