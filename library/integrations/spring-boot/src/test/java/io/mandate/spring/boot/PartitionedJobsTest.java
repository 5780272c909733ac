package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.Jobs;
import io.mandate.election.job.JobPartition;
import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.autoconfigure.MandateEndpoint;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Jobs with partitions in their annotation. */
@Tag("integration")
class PartitionedJobsTest {
    private static final List<String> TENANTS = List.of("ada", "bob", "cyd", "dee", "eve", "fay");

    @AutoClose
    private final Instances instances = new Instances();

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(url));
    private final Jobs jobs = Jobs.of(instances.store, "shop");

    PartitionedJobsTest() {
        database.execute("CREATE TABLE invoice (tenant VARCHAR, slot BIGINT, instance VARCHAR)");
    }

    static class Invoices {
        private final JdbcTemplate database;

        Invoices(DataSource dataSource) {
            this.database = new JdbcTemplate(dataSource);
        }

        @LeaderOnly
        void bill(String tenant, Instant slot) {
            String instance = CurrentTerm.get().candidate();
            database.update("INSERT INTO invoice VALUES (?, ?, ?)", tenant, slot.toEpochMilli(), instance);
        }
    }

    record Whole(Invoices invoices) {
        @GuardedJob(name = "bill", fixedRate = "1000d")
        void bill(Instant slot) {
            TENANTS.forEach(tenant -> invoices.bill(tenant, slot));
        }
    }

    record InFour(Invoices invoices) {
        @GuardedJob(name = "bill", fixedRate = "1000d", partitions = 4)
        void bill(JobPartition partition, Pieces pieces, Instant slot) {
            TENANTS.stream()
                    .filter(partition::owns)
                    .forEach(tenant -> pieces.once(tenant, () -> invoices.bill(tenant, slot)));
        }
    }

    private ConfigurableApplicationContext deploy(String instance, Class<?> job) {
        return instances.start(
                "url=" + url + " management.endpoints.web.exposure.include=mandate mandate.candidate=" + instance,
                ChangedJobsTest.Database.class,
                Invoices.class,
                job);
    }

    /** Requests a slot, and returns the instances that have run it. */
    private List<String> runOnce() {
        database.update("DELETE FROM invoice");
        Instant before = Instant.now().minusNanos(1);
        eventually(
                "the request is stored",
                () -> jobs.runNow("bill")
                        .handle((job, failure) -> failure == null)
                        .get());
        eventually(
                "each partition has done the slot",
                () -> jobs.listWithPartitions().get().entrySet().stream()
                        .flatMap(job -> job.getValue().isEmpty() ? Stream.of(job.getKey()) : job.getValue().stream())
                        .allMatch(each -> each.lastRun()
                                .filter(run -> run.result() == JobRun.Result.SUCCEEDED
                                        && run.slot().isAfter(before))
                                .isPresent()));
        assertThat(database.queryForList("SELECT tenant FROM invoice ORDER BY tenant", String.class))
                .isEqualTo(TENANTS);
        return database.queryForList("SELECT DISTINCT instance FROM invoice ORDER BY instance", String.class);
    }

    private void resume() {
        eventually(
                "the job is resumed",
                () -> jobs.resume("bill")
                        .handle((job, failure) -> failure == null)
                        .get());
    }

    @Test
    void aJobGetsPartitionsAndLosesThemByTheStepsThatARefusedStartNames() {
        ConfigurableApplicationContext old = deploy("old", Whole.class);
        assertThat(runOnce()).containsExactly("old");
        assertThatThrownBy(() -> deploy("a", InFour.class))
                .hasStackTraceContaining("cannot run with 4 partitions, because it runs with no partitions")
                .hasStackTraceContaining("mandate jobs shop --pause bill");

        jobs.pause("bill").join();
        List<ConfigurableApplicationContext> next = List.of(deploy("a", InFour.class), deploy("b", InFour.class));
        eventually(
                "the partitions exist",
                () -> jobs.status("bill~3of4")
                        .handle((job, failure) -> failure == null)
                        .get());
        old.close();
        resume();
        eventually("both instances call the leader's method", this::runOnce, List.of("a", "b")::equals);
        assertThat(next.get(0).getBean(MandateEndpoint.class).elections().toString())
                .contains("partitions=[", "candidate=a", "candidate=b")
                .doesNotContain("bill~");
        assertThatThrownBy(() -> deploy("back", Whole.class)).hasStackTraceContaining("it runs with 4 partitions");

        jobs.pause("bill").join();
        deploy("back", Whole.class);
        next.forEach(ConfigurableApplicationContext::close);
        resume();
        assertThat(runOnce()).containsExactly("back");
    }

    static class Waiting {
        final CountDownLatch mayEnd = new CountDownLatch(1);
        final Set<Integer> begun = ConcurrentHashMap.newKeySet();

        @GuardedJob(name = "bill", fixedRate = "1000d", partitions = 4)
        void bill(Instant slot, JobPartition partition, Pieces pieces) throws InterruptedException {
            begun.add(partition.index());
            mayEnd.await();
        }
    }

    @Test
    void thePropertyBoundsThePartitionsThatRunAtOnce() {
        Waiting job = instances
                .start(
                        "url=" + url + " mandate.jobs.partitions-at-once=1",
                        ChangedJobsTest.Database.class,
                        Waiting.class)
                .getBean(Waiting.class);
        eventually(
                "the request is stored",
                () -> jobs.runNow("bill")
                        .handle((status, failure) -> failure == null)
                        .get());
        eventually(
                "one runs and three wait",
                () -> jobs.progress("bill").get().runs().stream()
                                        .filter(JobProgress.Running::waits)
                                        .count()
                                == 3
                        && !job.begun.isEmpty());

        assertThat(job.begun).hasSize(1);
        job.mayEnd.countDown();
        eventually("all have run", () -> job.begun.size() == 4);
        assertThatThrownBy(() -> instances.start(
                        "url=" + url + " mandate.jobs.partitions-at-once=0",
                        ChangedJobsTest.Database.class,
                        Waiting.class))
                .hasStackTraceContaining("with 0 partitions at once");
    }

    record Blind() {
        @LeaderScheduled(fixedRate = "1h", partitions = 4)
        void bill() {}
    }

    record TooMany() {
        @LeaderScheduled(fixedRate = "1h", partitions = 257)
        void bill(JobPartition partition) {}
    }

    @LeaderOnly
    static class Consumer implements Lifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }

    record NeedsTheLeader(Consumer consumer) {
        @LeaderScheduled(fixedRate = "1h", partitions = 4)
        void bill(JobPartition partition) {}
    }

    @Test
    void theStartSaysWhyAJobCannotHavePartitions() {
        assertThatThrownBy(() -> instances.start("", Blind.class)).hasStackTraceContaining("a JobPartition parameter");
        assertThatThrownBy(() -> instances.start("", TooMany.class)).hasStackTraceContaining("choose 1 to 256");
        assertThatThrownBy(() -> instances.start("", Consumer.class, NeedsTheLeader.class))
                .hasStackTraceContaining("which is started only on the leader");
    }
}
