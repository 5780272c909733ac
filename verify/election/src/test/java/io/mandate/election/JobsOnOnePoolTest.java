package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.job.JdbcJob;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Guarded jobs that are due together share less than half of their pool. */
@Timeout(60)
class JobsOnOnePoolTest {
    private static final Schedule NEVER = Schedule.fixedDelay(Duration.ofDays(1_000));

    private final JdbcConnectionPool pool =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1", "", "");
    private final InMemoryStore store = SimulatedStore.inMemory();
    private final ElectionRuntime runtime = ElectionRuntime.create();
    private final List<Election> elections = new ArrayList<>();
    private final BlockingQueue<String> waiting = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> begun = new LinkedBlockingQueue<>();
    private final Semaphore mayEnd = new Semaphore(0);
    private final Election leader = join();

    JobsOnOnePoolTest() {
        runtime.addMonitor(new ElectionMonitor() {
            @Override
            public void runWaits(Job job) {
                waiting.add(job.name());
            }
        });
    }

    @AfterEach
    void close() {
        mayEnd.release(100);
        elections.forEach(Election::close);
        runtime.close();
        store.close();
        pool.dispose();
    }

    private Election join() {
        Election election = Election.on(store)
                .runtime(runtime)
                .name("shop")
                .candidate("host-" + elections.size())
                .ttl(Duration.ofMinutes(1))
                .join();
        elections.add(election);
        return election;
    }

    private RunWork whole(String name) {
        return JdbcJob.guarded(name, pool, (connection, slot) -> {
            begun.add(name);
            mayEnd.acquireUninterruptibly();
        });
    }

    private void start(Election election, String name, UnaryOperator<ScheduleBuilder> settings, RunWork work) {
        settings.apply(election.schedule(NEVER))
                .name(name)
                .initialDelay(Duration.ZERO)
                .startRuns(work);
    }

    private void start(String name) {
        start(leader, name, job -> job, whole(name));
    }

    private JobRun lastRunOf(String job) {
        eventually(
                "it has run", () -> leader.jobs().status(job).join().lastRun().isPresent());
        return leader.jobs().status(job).join().lastRun().orElseThrow();
    }

    @Test
    void fourOfAPoolOfTenRunAndTheOthersFollowInOrder() throws InterruptedException {
        for (int i = 0; i < 8; i++) {
            start("job-" + i);
            assertThat((i < 4 ? begun : waiting).take()).isEqualTo("job-" + i);
        }
        assertThat(pool.getActiveConnections()).isEqualTo(4);

        for (int i = 4; i < 8; i++) {
            mayEnd.release();
            assertThat(begun.take()).isEqualTo("job-" + i);
        }
    }

    @Test
    void aWaitIsShownAndCountsTowardsNoTimeLimit() throws InterruptedException {
        pool.setMaxConnections(2);
        start("long");
        begun.take();
        start(leader, "brief", job -> job.timeLimit(Duration.ofMillis(900)), whole("brief"));
        // The mark comes after a second.
        waiting.take();
        eventually(
                "it is marked", () -> leader.jobs().unfinished("brief").join().waitsForConnection());

        assertThat(leader.jobs().status("brief").join().lastRun()).isEmpty();
        mayEnd.release(2);
        assertThat(begun.take()).isEqualTo("brief");
        assertThat(lastRunOf("brief").attempt()).isOne();
    }

    @Test
    void aRunThatStillWaitsAtAShutdownIsLeftToTheNextLeaderAsItsFirstAttempt() throws InterruptedException {
        JdbcJob.limitTransactions(pool, 1);
        start("long");
        begun.take();
        start(leader, "once", job -> job.attemptsMax(1), whole("once"));
        waiting.take();
        Election next = join();
        start(next, "once", job -> job.attemptsMax(1), whole("once"));

        leader.closeAsync();
        eventually(
                "it is withdrawn",
                () -> next.jobs().status("once").join().running().isEmpty());
        mayEnd.release(2);

        assertThat(begun.take()).isEqualTo("once");
        eventually("it has run", () -> next.jobs().status("once").join().runs() == 1);
        assertThat(next.jobs().status("once").join().lastRun().orElseThrow())
                .extracting(JobRun::candidate, JobRun::attempt, JobRun::result)
                .containsExactly("host-1", 1, JobRun.Result.SUCCEEDED);
    }

    @Test
    void aJobInPiecesQueuesAgainForEachPiece() throws InterruptedException {
        JdbcJob.limitTransactions(pool, 1);
        start(leader, "long", job -> job, JdbcJob.guardedInPieces("long", pool, (pieces, slot) -> {
            for (String piece : List.of("first", "second")) {
                pieces.once(piece, connection -> {
                    begun.add(piece);
                    mayEnd.acquire();
                });
            }
        }));
        begun.take();
        start("brief");
        waiting.take();
        mayEnd.release(3);

        assertThat(List.of(begun.take(), begun.take())).containsExactly("brief", "second");
    }

    @Test
    void aPieceDoesNotWaitForARunThatWaitsForItsMonitor() throws InterruptedException {
        JdbcJob.limitTransactions(pool, 1);
        Object service = new Object();
        CountDownLatch hasTurn = new CountDownLatch(1);
        RunWork whole = JdbcJob.guarded("whole", pool, (connection, slot) -> {
            hasTurn.countDown();
            synchronized (service) {
                begun.add("whole");
            }
        });
        start(leader, "pieces", job -> job, JdbcJob.guardedInPieces("pieces", pool, (pieces, slot) -> {
            synchronized (service) {
                begun.add("monitor");
                hasTurn.await();
                pieces.once("only", connection -> begun.add("piece"));
            }
        }));
        begun.take();
        start(leader, "whole", job -> job, whole);

        assertThat(List.of(begun.take(), begun.take())).containsExactly("piece", "whole");
    }

    @Test
    void piecesDoNotWaitForARunThatWaitsForTheirDistributedLock() throws InterruptedException {
        JdbcJob.limitTransactions(pool, 1);
        CountDownLatch hasTurn = new CountDownLatch(1);
        try (DistributedLock lock =
                Election.on(store).runtime(runtime).name("ledger").lock()) {
            start(leader, "pieces", job -> job, JdbcJob.guardedInPieces("pieces", pool, (pieces, slot) -> {
                LockHandle held = lock.acquire();
                try (held) {
                    begun.add("lock");
                    hasTurn.await();
                    pieces.once("first", connection -> begun.add("first"));
                    pieces.once("second", connection -> begun.add("second"));
                }
            }));
            begun.take();
            start(leader, "whole", job -> job, JdbcJob.guarded("whole", pool, (connection, slot) -> {
                hasTurn.countDown();
                lock.acquire().close();
                begun.add("whole");
            }));

            assertThat(List.of(begun.take(), begun.take(), begun.take())).containsExactly("first", "second", "whole");
        }
    }
}
