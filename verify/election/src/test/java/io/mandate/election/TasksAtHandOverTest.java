package io.mandate.election;

import static io.mandate.election.VirtualCandidates.DRAIN_TIMEOUT;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.shared.integration.ElectionShutdown;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.job.Unguarded;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader keeps its election for the tasks that its guarded job has handed over (invariant J7). */
class TasksAtHandOverTest {
    private static final Duration MOMENT = Duration.ofSeconds(1);

    private final VirtualCandidates candidates = new VirtualCandidates();
    private final Election leader = candidates.join("old");

    /** The tasks, which no executor runs, so that the test decides when they end. */
    private final List<Callable<?>> tasks = new ArrayList<>();

    private Term term = StoppedTerm.of("none", "none", 1);

    @AfterEach
    void close() {
        candidates.close();
    }

    private void runJob(boolean isSpread, Supplier<Callable<?>> handOver) {
        leader.schedule(Schedule.fixedDelay(Duration.ofDays(1)))
                .name("ship")
                .spread(isSpread)
                .initialDelay(Duration.ZERO)
                .startRuns(SessionGuard.on().around(run -> {
                    term = run.term();
                    tasks.add(handOver.get());
                }));
        assertThat(candidates.time.runUntil(() -> !tasks.isEmpty(), Duration.ofMinutes(1)))
                .isTrue();
        candidates.time.runFor(MOMENT);
    }

    private void runJobWithTask(boolean isSpread) {
        runJob(isSpread, () -> SessionGuard.handOver(() -> "shipped"));
    }

    @Test
    void theTermLastsUntilAThreadThatWasBornInTheRunHasClosedItsConnection() throws Exception {
        DataSource database = JdbcJob.watch(JdbcConnectionPool.create("jdbc:h2:mem:", "", ""));
        runJob(false, () -> {
            FutureTask<Connection> borrows = new FutureTask<>(database::getConnection);
            Thread.startVirtualThread(borrows);
            Connection open = eventually("the thread has borrowed", () -> borrows, FutureTask::isDone)
                    .resultNow();
            return () -> {
                open.close();
                return "closed";
            };
        });
        var _ = leader.resign();

        assertThat(leadsAfter(MOMENT)).isTrue();
        tasks.getFirst().call();
        assertThat(leadsAfter(MOMENT)).isFalse();
    }

    private boolean leadsAfter(Duration time) {
        candidates.time.runFor(time);
        return !term.remaining().isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"resign", "close", "priority", "weight"})
    void theTermLastsUntilTheTaskHasReturned(String reason) throws Exception {
        runJobWithTask(false);
        candidates.time.runFor(Duration.ofSeconds(10));
        switch (reason) {
            case "resign" -> leader.resign();
            case "close" -> leader.closeAsync();
            case "priority" ->
                candidates.join(candidates.describe("new").priority(1)).runInEveryTerm(next -> {});
            default -> candidates.join(candidates.describe("new").weight(5)).runInEveryTerm(next -> {});
        }

        assertThat(leadsAfter(DRAIN_TIMEOUT.minus(MOMENT.multipliedBy(2)))).isTrue();
        tasks.get(0).call();
        assertThat(leadsAfter(MOMENT)).isFalse();
    }

    @Test
    void aTaskThatNeverReturnsKeepsTheTermOnlyForTheDrainTimeout() {
        runJobWithTask(false);
        CompletableFuture<Void> closed = leader.closeAsync();

        assertThat(leadsAfter(DRAIN_TIMEOUT.minus(MOMENT))).isTrue();
        assertThat(leadsAfter(MOMENT.multipliedBy(2))).isFalse();
        assertThat(closed).isCompleted();
    }

    @Test
    void aTaskOfATaskIsAwaitedToo() throws Exception {
        runJob(false, () -> SessionGuard.handOver(() -> tasks.add(SessionGuard.handOver(() -> "mailed"))));
        leader.resign();

        tasks.get(0).call();
        assertThat(leadsAfter(MOMENT)).isTrue();
        tasks.get(1).call();
        assertThat(leadsAfter(MOMENT)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"due", "cancelled", "tomorrow"})
    void aScheduledTaskIsAwaitedOnlyIfItIsDueInTime(String kind) {
        Duration delay = kind.equals("tomorrow") ? Duration.ofDays(1) : MOMENT;
        TaskSubmission submission =
                new TaskSubmission(getClass(), delay, () -> kind.equals("cancelled"), Duration.ZERO);
        runJob(false, () -> SessionGuard.handOver(() -> "reminded", submission));
        leader.resign();

        assertThat(leadsAfter(MOMENT)).isEqualTo(kind.equals("due"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void aHandOverWaitsAsLongAsTheExecutorWouldAtAShutdown(int delaySeconds) {
        Duration awaited = DRAIN_TIMEOUT.multipliedBy(4);
        TaskSubmission submission =
                new TaskSubmission(getClass(), Duration.ofSeconds(delaySeconds), () -> false, awaited);
        runJob(false, () -> SessionGuard.handOver(() -> "shipped", submission));
        leader.resign();

        assertThat(leadsAfter(awaited.minusSeconds(delaySeconds).minus(MOMENT))).isTrue();
        assertThat(leadsAfter(MOMENT.multipliedBy(2).plusSeconds(delaySeconds))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFrameworkKeepsTheTermUntilItsExecutorsHaveStopped(boolean isSpread) {
        runJobWithTask(isSpread);
        CompletableFuture<Boolean> executorsStopped = new CompletableFuture<>();
        ElectionShutdown shutdown = ElectionShutdown.begin(leader, executorsStopped);

        assertThat(leadsAfter(MOMENT)).isTrue();
        assertThat(shutdown.runsReturned()).isCompleted();
        assertThat(shutdown.drained()).isNotDone();
        assertThat(leadsAfter(DRAIN_TIMEOUT.multipliedBy(3))).isTrue();
        assertThat(shutdown.drained()).isCompleted();
        assertThat(shutdown.closed()).isNotDone();

        executorsStopped.complete(true);
        assertThat(leadsAfter(MOMENT)).isFalse();
        assertThat(shutdown.closed()).isCompleted();
    }

    @Test
    void aTaskThatIsWrappedOnAnotherThreadIsReportedOnce() {
        try (LoggedLines logged = LoggedLines.of(SessionGuard.class)) {
            Callable<String> task = () -> "shipped";
            runJob(false, () -> {
                SessionGuard.handOver(task);
                Unguarded.run(() -> SessionGuard.handOver(task));
                return task;
            });
            FrameworkJobs.handOver(task);
            assertThat(logged.all()).isEmpty();

            for (int call = 0; call < 2; call++) {
                assertThat(SessionGuard.handOver(task)).isSameAs(task);
            }
            assertThat(logged.of("task-not-guarded")).hasSize(1);
        }
    }

    @Test
    void aHeldTermIsKeptForItsTaskAndALockIsNot() throws Exception {
        Leadership held = candidates.soon(leader.lead());
        term = held.term();
        tasks.add(SessionGuard.on().call(term, () -> SessionGuard.handOver(() -> "shipped")));
        held.release();
        assertThat(leadsAfter(MOMENT)).isTrue();

        LockHandle lock =
                candidates.soon(candidates.describe("other").name("lock").lock().acquireAsync());
        term = lock.term();
        tasks.add(SessionGuard.on().call(term, () -> SessionGuard.handOver(() -> "shipped")));
        lock.unlock();
        assertThat(leadsAfter(MOMENT)).isFalse();
    }
}
