package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.JobRun;
import io.mandate.election.Jobs;
import io.mandate.election.store.LeaseStore;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Guarded jobs whose database is busy or down, and the properties for that. */
@Tag("integration")
class JobsAndTheirPoolTest {
    @AutoClose
    private final Instances instances = new Instances();

    private static Optional<JobRun> lastRun(ApplicationContext instance, String job) {
        return Jobs.of(instance.getBean(LeaseStore.class), "shop").list().join().stream()
                .filter(status -> status.name().equals(job))
                .flatMap(status -> status.lastRun().stream())
                .findFirst();
    }

    static class Together {
        final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

        @GuardedJob(name = "bill", fixedDelay = "1d", initialDelay = "0s", attemptsMax = 1)
        void bill() throws Exception {
            mayEnd.get();
            throw new IOException("no mailbox ada@example.org");
        }

        @GuardedJob(name = "report", fixedDelay = "1d", initialDelay = "0s")
        void report() throws Exception {
            mayEnd.get();
        }
    }

    @Test
    void propertiesLimitTheOpenTransactionsAndWhatTheHistoryKeeps() {
        ApplicationContext instance = instances.start(
                "mandate.jobs.transactions-max=1 mandate.jobs.failure-messages-kept=0",
                GuardedJobTest.Database.class,
                JobsTest.Meters.class,
                Together.class);
        MeterRegistry meters = instance.getBean(MeterRegistry.class);
        eventually(
                "one job waits",
                () -> meters.find("mandate.client.job.waiting").gauges().stream()
                                .mapToDouble(Gauge::value)
                                .sum()
                        == 1);

        instance.getBean(Together.class).mayEnd.complete(true);

        assertThat(eventually("it has failed", () -> lastRun(instance, "bill"), Optional::isPresent))
                .map(JobRun::failure)
                .contains("java.io.IOException");
    }

    @Test
    void aLimitOfNoTransactionStopsTheStart() {
        assertThatThrownBy(() -> instances.start(
                        "mandate.jobs.transactions-max=0", GuardedJobTest.Database.class, Together.class))
                .hasStackTraceContaining("mandate.jobs.transactions-max is 0");
    }

    static class Down {
        volatile boolean isDown = true;

        @Bean
        JdbcTransactionManager transactions(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1") {
                @Override
                public Connection getConnection() throws SQLException {
                    if (isDown) {
                        throw new SQLException("Connection refused", "08001");
                    }
                    return super.getConnection();
                }
            };
        }
    }

    static class Frequent {
        @GuardedJob(name = "bill", fixedRate = "100ms")
        void bill(Instant slot) {}
    }

    @Test
    void aJobThatStartsInAnOutageKeepsItsFirstSlot() {
        ApplicationContext instance = instances.start("", Down.class, Frequent.class);
        eventually(
                "a second attempt after the next slot was due",
                () -> lastRun(instance, "bill").filter(run -> run.attempt() > 1).isPresent());

        instance.getBean(Down.class).isDown = false;

        eventually(
                "it commits",
                () -> lastRun(instance, "bill")
                        .filter(run -> run.result() == JobRun.Result.SUCCEEDED)
                        .isPresent());
        assertThat(Jobs.of(instance.getBean(LeaseStore.class), "shop")
                        .unfinished("bill")
                        .join()
                        .givenUp())
                .isZero();
    }
}
