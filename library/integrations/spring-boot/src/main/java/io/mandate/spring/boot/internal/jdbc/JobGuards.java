package io.mandate.spring.boot.internal.jdbc;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import io.mandate.election.internal.shared.integration.JobOwner;
import io.mandate.election.job.GuardedRuns;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.SqlStates;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.spring.boot.internal.properties.JobSettings;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates the JDBC guard for each {@code @GuardedJob}, and rejects configurations in which the guard could not protect
 * the job, such as a data source whose statements cannot be intercepted. Thread-safe.
 */
public final class JobGuards {
    /**
     * How long startup waits to read the {@link JobOwner} of all jobs. Without this limit, the connection pool would
     * wait much longer for a database that is down.
     */
    private static final long OWNERS_SECONDS_MAX = 5;

    private final ListableBeanFactory beans;
    private final Function<DataSource, JdbcGuardBuilder> settings;
    private final boolean createsTables;
    private final boolean jobsRun;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Set<DataSource> withTables = ConcurrentHashMap.newKeySet();
    private final Map<String, JdbcGuard> guards = new ConcurrentHashMap<>();
    private final SingletonSupplier<Map<String, JobOwner>> owners = SingletonSupplier.of(this::readOwners);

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
     * Creates a job's guard, and returns a supplier of the object that guards the job's runs. An application may start
     * while its database is down; the job's first run then completes the setup.
     *
     * @throws IllegalArgumentException if the job cannot be guarded
     */
    public Supplier<GuardedRuns> of(String job, Object bean, Method method, String manager) {
        if (!names.add(job)) {
            throw new IllegalArgumentException("two exactly-once jobs have the name '" + job + "': rename one");
        }
        SingletonSupplier<GuardedRuns> runs = SingletonSupplier.of(() -> prepare(
                job,
                JobTransactions.of(
                        beans,
                        bean,
                        method,
                        manager,
                        createsTables,
                        beans.getBean(JobSettings.class).transactionsMaxOrZero())));
        if (jobsRun) {
            runs.obtain();
        }
        return runs::obtain;
    }

    /**
     * Returns the session guard, which guards a job without changing its transactions.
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

    /**
     * Returns the job's owner, which names the election in which the job has committed, as read from the database at
     * startup. The result is empty if the database did not answer then.
     */
    public Optional<JobOwner> ownerOf(String job) {
        return Optional.ofNullable(owners.obtain().get(job));
    }

    private Map<String, JobOwner> readOwners() {
        Map<String, JobOwner> read = new ConcurrentHashMap<>();
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        Thread reader = new Thread(
                () -> {
                    guards.forEach((job, guard) -> {
                        try {
                            if (!over.isDone()) {
                                read.put(job, JobOwner.read(job, guard));
                            }
                        } catch (RuntimeException noTenant) {
                            // Skip this job, because a routing data source may select no database outside a run.
                        }
                    });
                    over.complete(true);
                },
                "mandate-job-owners");
        reader.setDaemon(true);
        reader.start();
        over.completeOnTimeout(false, OWNERS_SECONDS_MAX, TimeUnit.SECONDS).join();
        return Map.copyOf(read);
    }

    private GuardedRuns prepare(String job, JobTransactions transactions) {
        DataSource dataSource = transactions.dataSource();
        WatchedDataSource watched = watched(dataSource);
        JdbcGuard guard = GuardedRuns.guardOf(job, settings.apply(dataSource));
        GuardedRuns runs = new GuardedRuns(guard, watched, transactions);
        try {
            if (createsTables && !withTables.contains(dataSource)) {
                runs.createTables();
                withTables.add(dataSource);
            }
        } catch (GuardException failure) {
            if (!SqlStates.isOutage(failure)) {
                throw new IllegalArgumentException(failure.getMessage(), failure);
            }
        } catch (RuntimeException failure) {
            // Ignore the failure of a routing data source, which may have no tenant yet. Each tenant gets the tables at
            // its first piece.
            if (Tenants.routingIn(dataSource) == null) {
                throw failure;
            }
        }
        guards.put(job, guard);
        return runs;
    }

    private static WatchedDataSource watched(DataSource dataSource) {
        if (dataSource instanceof ScopedObject scoped) {
            // Look up the target for each call, because a scoped bean gets a new pool whenever its scope is refreshed.
            return ProxyFactory.getProxy(WatchedDataSource.class, (MethodInterceptor)
                    call -> AopUtils.invokeJoinpointUsingReflection(
                            watched((DataSource) scoped.getTargetObject()), call.getMethod(), call.getArguments()));
        }
        try {
            return dataSource.unwrap(WatchedDataSource.class);
        } catch (SQLException unwatched) {
            throw new IllegalArgumentException(
                    "the job cannot see the statements of its data source: make the data source a bean of this"
                            + " context, and let the @Bean method of the job return the job's class",
                    unwatched);
        }
    }
}
