package com.example.recipes;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Jobs;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.ExternalTool;
import io.mandate.spring.boot.test.AutoConfigureJobChecks;
import io.mandate.spring.boot.test.JobChecks;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.StoreProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.Step;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.PlatformTransactionManager;

@Tag("slow")
@SuppressWarnings("NullAway.Init")
class RecipesTest {
    private static final Instant SLOT = Instant.parse("2027-02-01T03:00:00Z");

    @AutoClose
    private ConfigurableApplicationContext application;

    private JdbcTemplate jdbc;

    @EnableAutoConfiguration
    @EnableScheduling
    static class Application {}

    @AutoConfigureJobChecks
    static class Checks {}

    private void start(List<Class<?>> beans, String... properties) {
        application = new SpringApplicationBuilder(Application.class)
                .sources(beans.toArray(Class<?>[]::new))
                .properties(properties)
                .properties("mandate.jobs.enabled=" + !beans.contains(Checks.class))
                .run();
        jdbc = application.getBean(JdbcTemplate.class);
    }

    private JobChecks jobs() {
        return application.getBean(JobChecks.class);
    }

    private List<String> column(String query) {
        return jdbc.queryForList(query, String.class);
    }

    static class TwoSteps {
        final AtomicBoolean fails = new AtomicBoolean(true);

        @Bean
        Job job(JobRepository repository, PlatformTransactionManager transactions, JdbcTemplate jdbc) {
            return new JobBuilder("import", repository)
                    .start(step("first", repository, transactions, jdbc))
                    .next(step("second", repository, transactions, jdbc))
                    .build();
        }

        private Step step(
                String name, JobRepository repository, PlatformTransactionManager manager, JdbcTemplate jdbc) {
            return new StepBuilder(name, repository)
                    .tasklet(
                            (_, _) -> {
                                jdbc.update("INSERT INTO imported_line VALUES (?)", name);
                                if (name.equals("second") && fails.getAndSet(false)) {
                                    throw new IllegalStateException("the input is late");
                                }
                                return RepeatStatus.FINISHED;
                            },
                            manager)
                    .build();
        }
    }

    @Test
    void springBatchGoesOnWithAnExecutionThatACrashHasLeftRunning() {
        start(List.of(Checks.class, NightlyImport.class, TwoSteps.class));
        assertThatThrownBy(() -> jobs().run("import", SLOT)).hasStackTraceContaining("has ended with FAILED");
        for (String table : List.of("BATCH_JOB_EXECUTION", "BATCH_STEP_EXECUTION")) {
            jdbc.update("UPDATE " + table + " SET status = 'STARTED', end_time = NULL WHERE status = 'FAILED'");
        }

        jobs().run("import", SLOT);
        jobs().run("import", SLOT);

        assertThat(column("SELECT line FROM imported_line")).containsExactly("first", "second");
    }

    static class Routing {
        @Bean
        DataSource dataSource() {
            AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
                @Override
                protected @Nullable Object determineCurrentLookupKey() {
                    return TenantBilling.TENANT.get();
                }
            };
            routing.setDefaultTargetDataSource(database("central"));
            routing.setTargetDataSources(Map.of("acme", database("acme"), "globex", database("globex")));
            return routing;
        }

        static DataSource database(String name) {
            return new DriverManagerDataSource("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1");
        }
    }

    @Test
    void aTenantThatFailsDoesNotStopTheNextAndIsBilledByTheRetry() {
        start(List.of(Checks.class, TenantBilling.class, Routing.class), "tenants=acme,globex");
        JdbcTemplate acme = new JdbcTemplate(Routing.database("acme"));
        JdbcTemplate globex = new JdbcTemplate(Routing.database("globex"));
        globex.execute("CREATE TABLE invoice (slot VARCHAR(40))");

        assertThatThrownBy(() -> jobs().run("bill-tenants", SLOT)).hasStackTraceContaining("'acme'");
        assertThat(globex.queryForList("SELECT * FROM invoice")).hasSize(1);
        acme.execute("CREATE TABLE invoice (slot VARCHAR(40))");
        jobs().run("bill-tenants", SLOT);

        assertThat(List.of(acme, globex))
                .allSatisfy(tenant ->
                        assertThat(tenant.queryForList("SELECT * FROM invoice")).hasSize(1));
    }

    @Test
    void aChangedScheduleCountsFromTheNextRun() {
        start(List.of(ReportSchedule.class));
        eventually("it has run", () -> !column("SELECT made FROM report").isEmpty());

        jdbc.update("UPDATE schedule SET cron = '0 0 3 29 2 *'");

        Jobs shown = Jobs.of(application.getBean(LeaseStore.class), "recipes");
        eventually(
                "its next slot is a 29 February",
                () -> shown.status("report").join().nextSlot().toString().contains("-02-29T"));
    }

    @Test
    void aFileThatACrashHasLeftIsNotImportedAgain(@TempDir Path inbox) throws Exception {
        start(List.of(Checks.class, Inputs.class, FileImport.class), "inbox=" + inbox);

        for (Instant slot : List.of(SLOT, SLOT.plusSeconds(3_600))) {
            Files.writeString(inbox.resolve("monday.csv"), "one\ntwo\n");
            jobs().run("fileImport.importFiles", slot);
        }

        assertThat(column("SELECT line FROM imported_line")).containsExactly("one", "two");
        assertThat(inbox).isEmptyDirectory();
    }

    @Test
    @Tag("servers")
    void viewsThatCrashesHaveLeftInRedisCountOnce(@TempDir Path directory) throws Exception {
        int port = StoreProcess.freePort();
        Path home = ExternalTool.REDIS.path();
        ProcessBuilder command = new ProcessBuilder(
                home.resolve("usr/bin/redis-server").toString(), "--bind", "127.0.0.1", "--port", "" + port);
        command.directory(directory.toFile()).environment().put("LD_LIBRARY_PATH", home + "/usr/lib/x86_64-linux-gnu");
        try (StoreProcess server = StoreProcess.start(command, directory.resolve("log"))) {
            server.await(
                    "Redis is ready", Eventually.LIMIT, () -> server.output().contains("Ready to accept"));
            start(List.of(Checks.class, Inputs.class, ViewCounts.class), "spring.data.redis.port=" + port);
            StringRedisTemplate redis = application.getBean(StringRedisTemplate.class);
            redis.opsForHash().increment("{views}", "home", 1);
            redis.opsForHash().increment("{views}:renamed", "home", 10);
            redis.opsForHash().increment("{views}:committed", "home", 100);
            jdbc.update("INSERT INTO processed_input VALUES ('{views}:committed')");

            jobs().run("viewCounts.storeViews", SLOT);

            assertThat(column("SELECT views FROM page")).containsExactly("11");
            assertThat(redis.keys("*")).isEmpty();
        }
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class OnShedLock {
        @Bean
        LockProvider lockProvider(DataSource dataSource) {
            return new JdbcTemplateLockProvider(dataSource);
        }
    }

    @Test
    void aJobLeavesShedLockInTwoDeployments() {
        String[] properties = {"billing.cron=* * * * * *", "spring.datasource.url=jdbc:h2:mem:leaving;DB_CLOSE_DELAY=-1"
        };
        start(List.of(OnShedLock.class, LeavingShedLock.FirstDeployment.class), properties);
        eventually(
                "the first has billed",
                () -> !column("SELECT slot FROM invoice").isEmpty());
        assertThat(column("SELECT name FROM shedlock")).containsExactly("bill");

        try (ConfigurableApplicationContext first = application) {
            start(List.of(LeavingShedLock.SecondDeployment.class), properties);
            assertThat(first.isRunning()).isTrue();
        }

        // The lock is still held, so only the second deployment bills.
        eventually(
                "the second has billed",
                () -> column("SELECT slot FROM invoice").size() > 2);
        assertThat(column("SELECT slot FROM invoice")).doesNotHaveDuplicates();
    }
}
