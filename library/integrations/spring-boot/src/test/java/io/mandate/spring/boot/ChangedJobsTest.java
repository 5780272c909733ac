package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Jobs;
import io.mandate.election.Run;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Deployments that change the name or the election of a job. */
@Tag("integration")
@ExtendWith(OutputCaptureExtension.class)
class ChangedJobsTest {
    @AutoClose
    private final Instances instances = new Instances();

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(url));

    ChangedJobsTest() {
        database.execute("CREATE TABLE done (job VARCHAR, election VARCHAR, slot BIGINT)");
    }

    static class Database {
        @Bean
        DataSource dataSource(Environment properties) {
            return new DriverManagerDataSource(properties.getRequiredProperty("url"));
        }

        @Bean
        JdbcTransactionManager transactions(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }

    private static void commit(DataSource dataSource, Run run) {
        new JdbcTemplate(dataSource)
                .update(
                        "INSERT INTO done VALUES (?, ?, ?)",
                        run.job(),
                        run.term().election(),
                        run.slot().toEpochMilli());
    }

    record Bill(DataSource dataSource) {
        @GuardedJob(name = "bill", fixedRate = "200ms")
        void bill(Run run) {
            commit(dataSource, run);
        }
    }

    record Report(DataSource dataSource) {
        @GuardedJob(name = "report", fixedRate = "200ms", election = "${of-report:}")
        void report(Run run) {
            commit(dataSource, run);
        }
    }

    record SpreadReport(DataSource dataSource) {
        @GuardedJob(name = "report", fixedRate = "200ms", spread = true)
        void report(Run run) {
            commit(dataSource, run);
        }
    }

    private ConfigurableApplicationContext deploy(String properties, Class<?> report) {
        return instances.start("url=" + url + " " + properties, Database.class, Bill.class, report);
    }

    private void awaitCommit(String job, String election) {
        String query = "SELECT COUNT(*) FROM done WHERE job = ? AND election = ?";
        Integer before = database.queryForObject(query, Integer.class, job, election);
        eventually(
                job + " commits in " + election,
                () -> database.queryForObject(query, Integer.class, job, election),
                count -> !count.equals(before));
    }

    @Test
    void aGuardedJobThatLeavesItsElectionStopsTheStartAndNoJob() {
        deploy("", Report.class);
        awaitCommit("report", "shop");

        assertThatThrownBy(() -> deploy("of-report=reports", Report.class))
                .hasStackTraceContaining("'report' cannot commit in election 'reports'")
                .hasStackTraceContaining("mandate.move.spread=true")
                .satisfies(refused -> assertThat(refused.getCause()).hasMessageNotContaining("former-name"));

        awaitCommit("report", "shop");
        awaitCommit("bill", "shop");
    }

    @Test
    void oneJobIsSpreadAndComesBackInRollingDeploymentsWithEachSlotOnce() {
        ConfigurableApplicationContext shared = deploy("", Report.class);
        awaitCommit("report", "shop");

        ConfigurableApplicationContext spread =
                deploy("mandate.move.name=spread mandate.move.spread=true", SpreadReport.class);
        awaitCommit("bill", "shop");
        shared.close();
        awaitCommit("report", "shop/jobs/report");
        awaitCommit("bill", "shop");

        deploy("mandate.move.name=back", Report.class);
        awaitCommit("bill", "shop");
        spread.close();
        awaitCommit("report", "shop");
        awaitCommit("bill", "shop");

        for (String job : List.of("bill", "report")) {
            List<Long> slots =
                    database.queryForList("SELECT slot FROM done WHERE job = ? ORDER BY slot", Long.class, job);
            for (int i = 1; i < slots.size(); i++) {
                assertThat(slots.get(i)).as(job).isEqualTo(slots.get(i - 1) + 200);
            }
        }
    }

    @Test
    void aRenamedApplicationStartsBeforeItsMove() throws InterruptedException {
        ConfigurableApplicationContext old = deploy("", Report.class);
        awaitCommit("report", "shop");
        awaitCommit("bill", "shop");
        old.close();

        Elections renamed = deploy("mandate.election=store", Report.class).getBean(Elections.class);
        renamed.named("store").move("rename").formerName("shop").run();

        awaitCommit("report", "store");
        awaitCommit("bill", "store");
    }

    static class Yearly {
        @LeaderScheduled(name = "${name}", cron = "${cron:@yearly}", election = "${election:}")
        void run() {}

        @LeaderScheduled(name = "steady", cron = "@yearly")
        void steady() {}
    }

    /** Runs an instance until the store has its jobs. */
    private void runYearly(String election, String name, String more) {
        ConfigurableApplicationContext instance =
                instances.start("name=" + name + " election=" + election + " " + more, Yearly.class);
        for (List<String> job : List.of(List.of(election, name), List.of("shop", "steady"))) {
            eventually(
                    "the job is stored",
                    () -> jobs(job.get(0)).list().join().stream()
                            .anyMatch(status -> status.name().equals(job.get(1))));
        }
        instance.close();
    }

    private Jobs jobs(String election) {
        return Jobs.of(instances.store, election);
    }

    @Test
    void onlyTheStartThatReplacesAJobWithOneOfItsScheduleWarns(CapturedOutput log) {
        runYearly("shop", "first", "");
        runYearly("shop", "first", "");
        runYearly("shop", "monthly", "cron=@monthly");
        jobs("shop").pause("monthly").join();
        runYearly("shop", "after-pause", "cron=@monthly");

        runYearly("shop", "second", "");
        runYearly("shop", "second", "");

        eventually("the warning", () -> log.getAll().contains("job=second former-election=shop former=first "));
        assertThat(log.getAll())
                .containsOnlyOnce("job-may-be-renamed")
                .contains("set its name to first", "mandate jobs shop --pause first");
    }

    @Test
    void aJobWithoutAGuardThatChangesItsElectionStartsWithAWarning(CapturedOutput log) {
        runYearly("shop", "report", "");

        runYearly("reports", "report", "");

        eventually(
                "the warning",
                () -> log.getAll().contains("election=reports job=report former-election=shop former=report "));
    }
}
