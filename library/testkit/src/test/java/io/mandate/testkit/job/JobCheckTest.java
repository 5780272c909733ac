package io.mandate.testkit.job;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.RunWork;
import io.mandate.election.Schedule;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.UnguardedWriteException;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class JobCheckTest {
    private static final String BILL = "INSERT INTO invoice VALUES (1)";

    private final JobCheck check = new JobCheck();
    private final DataSource database =
            check.observe(JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", ""));

    private static int update(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }

    private int update(String sql) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return update(connection, sql);
        }
    }

    @BeforeEach
    void createTables() throws SQLException {
        update("CREATE TABLE invoice (customer INT); CREATE TABLE due (customer INT)");
    }

    private JobCheck.Report verify(RunWork job) {
        return verify(CheckedJob.of(job));
    }

    private JobCheck.Report verify(CheckedJob job) {
        return check.verify(
                job,
                () -> update("DELETE FROM due; INSERT INTO due VALUES (1)"),
                () -> assertThat(update("DELETE FROM invoice")).isOne());
    }

    @Test
    void aGuardedJobPassesAPauseAndACrashAtEachStep() {
        JobCheck.Report report =
                verify(JdbcJob.guarded("bill", database, (connection, slot) -> update(connection, BILL)));

        assertThat(report.trials()).isEqualTo(2 * report.steps() + 1);
    }

    private void verifyDays(UnaryOperator<Instant> timeOfSlot) {
        RunWork job = JdbcJob.guarded(
                "book",
                database,
                (connection, slot) ->
                        update(connection, "INSERT INTO invoice VALUES (" + day(timeOfSlot.apply(slot)) + ")"));
        check.verifyCatchUp(CheckedJob.of(job), Duration.ofDays(1), () -> update("DELETE FROM invoice"), slots -> {
            assertThat(slots).hasSize(4).isSorted();
            for (Instant slot : slots) {
                assertThat(update("DELETE FROM invoice WHERE customer = " + day(slot)))
                        .isOne();
            }
        });
    }

    private static long day(Instant time) {
        return ChronoUnit.DAYS.between(Instant.EPOCH, time);
    }

    @Test
    void missedSlotsFindAJobThatReadsTheClockAndPassOneThatReadsItsSlot() {
        assertThatThrownBy(() -> verifyDays(slot -> Instant.now()))
                .hasMessageContainingAll("wrong effect", "use the slot");

        verifyDays(slot -> slot);
    }

    @Test
    void missedSlotsNeedAPeriodAndAJobThatRunsAndCompletesThem() {
        Duration day = Duration.ofDays(1);
        CheckedJob failing = CheckedJob.of(run -> update("no statement"));

        assertThatThrownBy(() -> check.verifyCatchUp(idempotent(), Duration.ZERO, () -> {}, slots -> {}))
                .hasMessageContaining("below 1 ms");
        assertThatThrownBy(() ->
                        check.verifyCatchUp(idempotent().missedRuns(MissedRuns.LATEST), day, () -> {}, slots -> {}))
                .hasMessageContaining("does not run each missed slot");
        assertThatThrownBy(() -> check.verifyCatchUp(failing, day, () -> {}, slots -> {}))
                .hasMessageContaining("does not complete the missed slot");
    }

    private CheckedJob idempotent() {
        return CheckedJob.of(run -> update("MERGE INTO invoice KEY (customer) VALUES (1)"));
    }

    @Test
    void aJobFailsIfItsSettingsDoNotRepeatARunThatWasCutOff() {
        verify(idempotent().missedRuns(MissedRuns.LATEST).attemptsMax(2));

        assertThatThrownBy(() -> verify(idempotent().missedRuns(MissedRuns.SKIP)))
                .hasMessageContainingAll("crashes before step 1", "The slot is lost", "Set missedRuns to CATCH_UP");
        assertThatThrownBy(() -> verify(idempotent().attemptsMax(1)))
                .hasMessageContainingAll("The slot is lost", "Raise attemptsMax");
    }

    @Test
    void aSuccessorIsRetriedOnlyAsTheSettingsAllow() {
        RunWork failsOnce = run -> {
            update("MERGE INTO invoice KEY (customer) VALUES (1" + (run.attempt() == 2 ? " / 0)" : ")"));
        };
        verify(CheckedJob.of(failsOnce).attemptsMax(3));

        assertThatThrownBy(() -> verify(CheckedJob.of(failsOnce).attemptsMax(2)))
                .hasMessageContaining("with attemptsMax = 2 is not retried");
        assertThatThrownBy(() -> verify(CheckedJob.of(failsOnce).failedRuns(FailedRuns.NEXT_SLOT)))
                .hasMessageContaining("with failedRuns = NEXT_SLOT is not retried");
    }

    @Test
    void aCheckOfTheTermIsNoGuard() {
        assertThatThrownBy(() -> verify(run -> {
                    run.term().requireValid(Duration.ZERO);
                    update(BILL);
                }))
                .hasMessageContainingAll("is paused before step 1", "escaped: \"" + BILL);
    }

    @Test
    void aFenceWithoutARecordLetsASuccessorRepeatTheWrite() {
        JdbcGuard guard = JdbcGuard.on(database).resource("invoices").build();
        guard.createTables();

        assertThatThrownBy(() -> verify(run -> guard.update(run.term(), connection -> update(connection, BILL))))
                .hasMessageContainingAll("wrong effect", "escaped: \"" + BILL);
    }

    @Test
    void workThatOnlyACrashLosesIsFound() {
        assertThatThrownBy(() -> verify(run -> {
                    if (update("DELETE FROM due") == 1) {
                        update(BILL);
                    }
                }))
                .hasMessageContainingAll("crashes before step 2", "escaped: \"DELETE FROM due");
    }

    /** Mandate's own statements come in some runs only, as those of its background threads do. */
    @ParameterizedTest
    @CsvSource({"0, CATCH_UP", "1, CATCH_UP", "0, SKIP", "1, SKIP"})
    void statementsOfMandateInSomeRunsLetNoStepOfTheJobGoUntried(int parity, MissedRuns missedRuns) {
        JdbcGuard guard = JdbcGuard.on(database).resource("invoices").build();
        AtomicInteger leaders = new AtomicInteger();
        List<Integer> crashedBefore = new CopyOnWriteArrayList<>();
        RunWork job = run -> {
            if (run.attempt() == 1 && leaders.incrementAndGet() % 2 == parity) {
                guard.createTables();
            }
            for (int customer = 1; customer <= 3; customer++) {
                try {
                    update("MERGE INTO invoice KEY (customer) VALUES (" + customer + ")");
                } catch (SQLException crashed) {
                    crashedBefore.add(customer);
                    throw crashed;
                }
            }
        };

        check.verify(CheckedJob.of(job).missedRuns(missedRuns), () -> update("DELETE FROM invoice"), () -> {});

        int passes = missedRuns == MissedRuns.SKIP ? 2 : 1;
        for (int customer = 1; customer <= 3; customer++) {
            assertThat(Collections.frequency(crashedBefore, customer))
                    .as("crashes before customer %d among %s", customer, crashedBefore)
                    .isGreaterThanOrEqualTo(passes);
        }
    }

    @Test
    void aJobThatTheCheckCannotSeeDoesNotPass() {
        assertThatThrownBy(() -> check.verify(run -> {}, () -> {}, () -> {})).hasMessageContaining("has 0 steps");
    }

    @Test
    void oneCallSchedulesAGuardedJob() {
        try (InMemoryStore store = SimulatedStore.inMemory();
                Election election = Election.on(store).name("shop").join()) {
            Schedule often = Schedule.fixedRate(Duration.ofMillis(100));
            JdbcJob.start(election, "bill", often, database, (connection, slot) -> update(connection, BILL));

            eventually("a slot is billed", () -> update("DELETE FROM invoice") > 0);
            eventually("it is recorded", () -> update("DELETE FROM mandate_operation WHERE resource = 'job/bill'") > 0);
        }
    }

    @Test
    void aJobInPiecesPassesToo() {
        RunWork job = JdbcJob.guardedInPieces("bill", database, (pieces, slot) -> {
            pieces.once("bill", connection -> update(connection, BILL));
            pieces.once("settle", connection -> {
                try (connection) {
                    assertThat(update(connection, "DELETE FROM due")).isOne();
                }
            });
        });

        assertThat(verify(job).trials()).isGreaterThan(10);
    }

    @Test
    void aWatchedDataSourceRefusesAWriteOnAnotherConnection() {
        DataSource watched = JdbcJob.watch(database);

        assertThatThrownBy(() -> verify(JdbcJob.guarded("bill", watched, (guarded, slot) -> {
                    try (Connection other = watched.getConnection()) {
                        update(other, BILL);
                    }
                })))
                .hasCauseInstanceOf(UnguardedWriteException.class);
    }

    @Test
    void aSlotOutlastsAnOutageOfTheDatabaseButNotAFaultOfItsWork() {
        List<Instant> slots = new CopyOnWriteArrayList<>();
        try (InMemoryStore store = SimulatedStore.inMemory();
                Election election = Election.on(store)
                        .name("shop")
                        .ttl(Duration.ofMinutes(1))
                        .join()) {
            JdbcJob.start(
                    election, "bill", Schedule.fixedRate(Duration.ofMillis(100)), database, (connection, slot) -> {
                        slots.add(slot);
                        throw new SQLException("failed", slots.size() == 1 ? "08006" : "23505");
                    });
            eventually("three runs have failed", () -> slots.size() >= 3);
        }

        assertThat(slots.get(1)).isEqualTo(slots.get(0)).isBefore(slots.get(2));
    }

    /** The store is in the job's database, so the failure cannot be recorded before the term ends. */
    @Test
    void aFailedSlotIsRepeatedAlthoughItsFailureWasNeverStored() {
        VirtualTime time = new VirtualTime();
        SimulatedStore store = new SimulatedStore(time, 1);
        VirtualScheduler process = new VirtualScheduler(time, "host");
        Election election = process.election(store.client(process), 1)
                .executor(new VirtualExecutor(process))
                .name("shop")
                .join();
        List<Instant> slots = new ArrayList<>();
        JdbcJob.start(election, "bill", Schedule.fixedRate(Duration.ofSeconds(2)), database, (connection, slot) -> {
            slots.add(slot);
            if (slots.size() == 1) {
                store.goAway(Duration.ofSeconds(12));
                throw new SQLException("failed", "08006");
            }
        });

        time.runFor(Duration.ofMinutes(1));

        assertThat(slots.get(1)).isEqualTo(slots.get(0));
    }
}
