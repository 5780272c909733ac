package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.election.internal.Proxies;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.election.store.LeaseStore;
import io.mandate.shedlock.MandateLockProvider;
import io.mandate.spring.boot.JobsAsTheyAreTest.Annotated;
import io.mandate.spring.boot.JobsAsTheyAreTest.Daily;
import io.mandate.spring.boot.JobsAsTheyAreTest.Database;
import io.mandate.spring.boot.JobsAsTheyAreTest.Executors;
import io.mandate.spring.boot.JobsAsTheyAreTest.Job;
import io.mandate.spring.boot.JobsAsTheyAreTest.LockOutside;
import io.mandate.spring.boot.JobsAsTheyAreTest.Locked;
import io.mandate.spring.boot.autoconfigure.MandateEndpoint;
import io.mandate.testkit.Eventually;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/** The session guard is never off in silence (invariant J7): the log and the actuator tell what it covers. */
@Tag("integration")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class GuardCoverageTest {
    private static final String GUARDED = "mandate.jobs.guarded=true";
    private static final String ENDPOINT = " management.endpoints.web.exposure.include=mandate";

    @AutoClose
    private final Instances instances = new Instances();

    private static void read(ApplicationContext app) {
        app.getBean(JdbcTemplate.class).queryForList("SELECT * FROM invoice");
    }

    private static LockConfiguration forAnHour(String name) {
        return new LockConfiguration(Instant.now(), name, Duration.ofHours(1), Duration.ZERO);
    }

    record LocksInCode(LockProvider provider) {}

    @ParameterizedTest
    @CsvSource({"executor, false", "plain, false", "hidden provider, false", "declared, true", "opted out, true"})
    void aLockInCodeIsGuardedUntilItIsReleased(String way, boolean commitsLate) {
        ApplicationContext app =
                instances.start("mandate.jobs.guarded=" + !way.equals("opted out"), Database.class, LocksInCode.class);
        JdbcTemplate jdbc = app.getBean(JdbcTemplate.class);
        LockProvider provider = way.equals("hidden provider")
                ? new MandateLockProvider(app.getBean(LeaseStore.class))
                : app.getBean(LockProvider.class);
        Runnable work = () -> {
            JobsAsTheyAreTest.replace(MandateLockProvider.currentTerm(), jdbc);
            var _ = catchThrowable(() -> jdbc.update("INSERT INTO invoice VALUES ('late')"));
        };

        if (way.equals("executor")) {
            new DefaultLockingTaskExecutor(provider).executeWithLock(work, forAnHour(way));
        } else {
            SimpleLock first = provider.lock(forAnHour("first")).orElseThrow();
            SimpleLock lock = provider.lock(forAnHour(way)).orElseThrow();
            first.unlock();
            (way.equals("declared") ? (Executor) Unguarded::run : (Executor) Runnable::run).execute(work);
            lock.unlock();
        }
        jdbc.update("INSERT INTO invoice VALUES ('afterwards')");

        assertThat(SessionGuard.isActive()).isFalse();
        assertThat(jdbc.queryForList("SELECT name FROM invoice", String.class))
                .isEqualTo(commitsLate ? List.of("late", "afterwards") : List.of("afterwards"));
    }

    @Test
    void aLockThatARequestKeepsLeavesItsThreadWithIt() throws Exception {
        LockProvider provider =
                instances.start("", Database.class, LocksInCode.class).getBean(LockProvider.class);
        List<Runnable> atEnd = new ArrayList<>();
        RequestContextHolder.setRequestAttributes(
                Proxies.of(RequestAttributes.class, (_, arguments) -> atEnd.add((Runnable) arguments[1])));
        SimpleLock kept = provider.lock(forAnHour("edit")).orElseThrow();
        RequestContextHolder.resetRequestAttributes();
        assertThat(SessionGuard.isActive()).isTrue();

        Callable<Boolean> task = SessionGuard.handOver(SessionGuard::isActive);
        atEnd.forEach(Runnable::run);

        assertThat(SessionGuard.isActive()).isFalse();
        assertThat(task.call()).isTrue();
        kept.unlock();
    }

    @Test
    void aCompletionServiceWorksOnAFollowedPool() throws Exception {
        try (ExecutorService pool = java.util.concurrent.Executors.newFixedThreadPool(1)) {
            WithExecutor.creation = ForkJoinPool::commonPool;
            ConfigurableApplicationContext app =
                    instances.start("", Database.class, ThreadPoolTaskExecutor.class, WithExecutor.class);
            Object bean = app.getBeanFactory().initializeBean(pool, "workers");

            assertThat(bean).isNotSameAs(pool);
            assertThat(new ExecutorCompletionService<Integer>((Executor) bean)
                            .submit(() -> 1)
                            .get())
                    .isEqualTo(1);
        }
    }

    @Test
    void aLockThatRunsOutWithinTheCallersTransactionRollsItBack() {
        ApplicationContext app = instances.start("", Database.class, LocksInCode.class);
        JdbcTemplate jdbc = app.getBean(JdbcTemplate.class);
        Consumer<String> call = name -> new TransactionTemplate(app.getBean(PlatformTransactionManager.class))
                .executeWithoutResult(status -> {
                    SimpleLock lock = app.getBean(LockProvider.class)
                            .lock(forAnHour(name))
                            .orElseThrow();
                    jdbc.update("INSERT INTO invoice VALUES (?)", name);
                    if (name.equals("late")) {
                        Instances.supersede(MandateLockProvider.currentTerm());
                    }
                    lock.unlock();
                });

        call.accept("in time");
        assertThatThrownBy(() -> call.accept("late")).hasMessageContaining("raise lockAtMostFor");
        assertThat(jdbc.queryForList("SELECT name FROM invoice", String.class)).containsExactly("in time");
    }

    static class WithExecutor {
        static Supplier<Executor> creation = ForkJoinPool::commonPool;

        final Executor threads = creation.get();

        @Autowired
        ThreadPoolTaskExecutor bean = new ThreadPoolTaskExecutor();

        @LeaderScheduled(cron = "@daily")
        void run() {}
    }

    @Test
    void anExecutorInAFieldOfAJobMustBeFollowedOrDeclared() {
        Runnable start = () -> instances.start("", Database.class, ThreadPoolTaskExecutor.class, WithExecutor.class);
        WithExecutor.creation = ForkJoinPool::new;
        assertThatThrownBy(start::run).hasMessageContaining(WithExecutor.class.getName() + ".threads");

        List.<Supplier<Executor>>of(
                        () -> SessionGuard.follow((Executor) new ForkJoinPool()),
                        () -> Unguarded.executor(new ForkJoinPool()),
                        java.util.concurrent.Executors::newVirtualThreadPerTaskExecutor)
                .forEach(remedy -> {
                    WithExecutor.creation = remedy;
                    start.run();
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theActuatorShowsWhatTheLastRunHasUsed(boolean usesDatabase) {
        ApplicationContext app =
                instances.start(ENDPOINT, Database.class, Annotated.class, JobsAsTheyAreTest.OptedOut.class);
        MandateEndpoint endpoint = app.getBean(MandateEndpoint.class);
        assertThat(endpoint.elections().toString()).contains("guard={form=session}", "guard={form=none}");

        app.getBean(Job.class).body.complete(term -> {
            if (usesDatabase) {
                read(app);
            }
        });

        assertThat(Eventually.eventually(
                        "the run has ended",
                        () -> endpoint.elections().toString(),
                        shown -> shown.contains("lastRunHere")))
                .contains(usesDatabase ? "dataSources={pool=fenced}" : "dataSources={}");
    }

    @Test
    void theActuatorCallsNoJobGuardedWhoseDataSourceIsLeftOut() {
        ApplicationContext app =
                instances.start("mandate.jobs.unguarded-data-sources=pool" + ENDPOINT, Database.class, Daily.class);

        assertThat(app.getBean(MandateEndpoint.class).elections().toString())
                .contains("guard={form=none, unguardedDataSources=[pool]}");
    }

    @Test
    void theActuatorShowsWhatASchedulerLockHasUsed() {
        ApplicationContext app =
                instances.start(GUARDED + ENDPOINT, Database.class, LockOutside.class, Locked.class, Executors.class);

        app.getBean(Locked.class).run(term -> read(app));

        assertThat(app.getBean(MandateEndpoint.class).elections().get("schedulerLocks"))
                .asString()
                .contains(Locked.class.getName() + ".run", "form=session", "dataSources={pool=fenced}");
    }

    static class Filtered {
        /** A layer that accepts no statement. */
        @Bean
        DataSource filtered() {
            return new DelegatingDataSource(new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID())) {
                @Override
                public Connection getConnection() throws SQLException {
                    Connection real = super.getConnection();
                    return Proxies.of(Connection.class, (method, arguments) -> {
                        if (method.getName().equals("prepareStatement")) {
                            throw new SQLException("not on the list");
                        }
                        return Proxies.forward(real, method, arguments);
                    });
                }
            };
        }
    }

    @Test
    void aLayerThatRefusesTheGuardStopsTheStartOnlyOnTheMainDataSource(CapturedOutput log) {
        assertThatThrownBy(() -> instances.start(GUARDED, Filtered.class, Daily.class))
                .hasMessageContainingAll("'filtered'", "not on the list", "unguarded-data-sources");

        instances.start(GUARDED, Database.class, Filtered.class, Daily.class);
        assertThat(log).contains("data-source-cannot-be-guarded bean=filtered");
    }
}
