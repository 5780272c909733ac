package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.mandate.election.job.JdbcJob;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A {@link JdbcJob} that starts in another election than the one in which it has committed. */
@Tag("integration")
@Timeout(120)
class ChangedElectionTest {
    @AutoClose
    private final InMemoryStore store = SimulatedStore.inMemory();

    @AutoClose
    private final ElectionRuntime runtime = ElectionRuntime.create();

    private final JdbcDataSource database = new JdbcDataSource();

    ChangedElectionTest() {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    private ElectionBuilder named(String election) {
        return Election.on(store).runtime(runtime).name(election);
    }

    private void start(Election election, String job) {
        JdbcJob.start(election, job, Schedule.fixedDelay(Duration.ofMillis(100)), database, (connection, slot) -> {});
    }

    private static long commits(Election election, String job) {
        return election.jobs().list().join().stream()
                .filter(status -> status.name().equals(job))
                .mapToLong(status -> status.runs() - status.failures())
                .sum();
    }

    private static void awaitCommit(Election election, String job) {
        long before = commits(election, job);
        eventually(job + " commits", () -> commits(election, job) > before);
    }

    private void commitIn(String name, String... jobs) {
        try (Election election = named(name).join()) {
            for (String job : jobs) {
                start(election, job);
                awaitCommit(election, job);
            }
        }
    }

    @Test
    void aJobCannotLeaveAnElectionThatItsProcessStillJoins() {
        commitIn("shop", "bill", "report");
        Election shop = named("shop").join();

        assertThatIllegalStateException()
                .isThrownBy(() -> start(named("reports").join(), "report"))
                .withMessageContaining("it has committed in election 'shop'")
                .withMessageNotContaining("former-name");

        start(shop, "report");
        awaitCommit(shop, "report");
    }

    @Test
    void theOnlyJobOfAnElectionJoinsAnotherOneByTheAdvisedMove() throws InterruptedException {
        commitIn("shop", "bill");
        commitIn("reports", "report");
        Election shop = named("shop").join();
        start(shop, "bill");
        assertThatIllegalStateException()
                .isThrownBy(() -> start(shop, "report"))
                .withMessageContaining("mandate move shop --former-name reports");

        named("shop").move("merge").formerName("reports").run();

        start(shop, "report");
        awaitCommit(shop, "report");
        awaitCommit(shop, "bill");
    }

    @Test
    void noMoveIsAdvisedThatWouldStopAnotherJob() {
        commitIn("shop", "bill");
        commitIn("reports", "report", "export");

        assertThatIllegalStateException()
                .isThrownBy(() -> start(named("shop").join(), "report"))
                .withMessageNotContaining("former-name");
    }

    @Test
    void aRenamedElectionStartsItsJobsAndItsRefusalsSayWhenAMoveHelps() throws InterruptedException {
        commitIn("shop", "report");
        Election renamed = named("store").join();

        start(renamed, "report");

        eventually("a run is refused", () -> renamed.health().toString().contains("election shop"));
        assertThat(renamed.health().toString()).contains("Only if nothing uses that election any more");
        named("store").move("rename").formerName("shop").run();
        awaitCommit(renamed, "report");
    }
}
