package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.Proxies;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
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
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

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

    @ParameterizedTest
    @ValueSource(strings = {"bare", "guarded", "declared", "without the property"})
    void aLockInCodeIsLoggedUnlessItsWorkSaysWhatItWants(String work, CapturedOutput log) throws Exception {
        ApplicationContext app = instances.start(
                "mandate.jobs.guarded=" + !work.equals("without the property"), Database.class, Daily.class);
        String name = UUID.randomUUID().toString();
        SimpleLock lock = app.getBean(LockProvider.class)
                .lock(new LockConfiguration(Instant.now(), name, Duration.ofHours(1), Duration.ZERO))
                .orElseThrow();

        switch (work) {
            case "guarded" ->
                SessionGuard.on().callWithinLock(MandateLockProvider.currentTerm(), () -> {
                    read(app);
                    return name;
                });
            case "declared" -> Unguarded.run(() -> read(app));
            default -> read(app);
        }
        lock.unlock();

        assertThat(log.getAll().contains("lock-in-code-not-guarded election=shedlock/" + name))
                .isEqualTo(work.equals("bare"));
    }

    @Test
    void aLockInCodeWithinATransactionIsLogged(CapturedOutput log) {
        ApplicationContext app = instances.start(GUARDED, Database.class, Daily.class);

        new TransactionTemplate(app.getBean(PlatformTransactionManager.class))
                .executeWithoutResult(status -> app.getBean(LockProvider.class)
                        .lock(new LockConfiguration(Instant.now(), "inside", Duration.ofHours(1), Duration.ZERO))
                        .orElseThrow()
                        .unlock());

        assertThat(log).contains("lock-in-transaction-not-guarded election=shedlock/inside");
    }

    static class Importer {
        final ExecutorService threads = ForkJoinPool.commonPool();
    }

    static class Unrelated {
        final ExecutorService threads = ForkJoinPool.commonPool();
    }

    record Import(Importer importer) {
        @LeaderScheduled(cron = "@daily")
        void run() {}
    }

    record OwnPool(ThreadPoolTaskExecutor bean, Executor own) {
        @Autowired
        OwnPool(ThreadPoolTaskExecutor bean) {
            this(bean, new ThreadPoolTaskExecutor());
        }

        @LeaderScheduled(cron = "@daily")
        void run() {}
    }

    @Test
    void anExecutorOfSpringIsLoggedUnlessItIsABean(CapturedOutput log) {
        instances.start("", Database.class, ThreadPoolTaskExecutor.class, OwnPool.class);

        assertThat(log)
                .contains("field=" + OwnPool.class.getName() + ".own")
                .doesNotContain(OwnPool.class.getName() + ".bean");
    }

    @Test
    void anExecutorThatAJobCanReachIsLogged(CapturedOutput log) {
        instances.start("", Database.class, Importer.class, Unrelated.class, Import.class);

        assertThat(log)
                .contains("job-may-use-own-threads field=" + Importer.class.getName() + ".threads")
                .doesNotContain("Unrelated");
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
