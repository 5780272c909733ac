package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.election.guard.GuardedAction;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.NothingSentException;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.StoppedTerm;
import io.mandate.testkit.job.JobCheck;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the runs of a guarded job note, and how they make way, on H2 and in real time. */
@Tag("integration")
@Timeout(120)
class RunsInPiecesTest {
    private static final Schedule NEVER = Schedule.fixedRate(Duration.ofDays(3_000));

    private final JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");
    private final List<String> mails = new CopyOnWriteArrayList<>();
    private final List<String> attempts = new CopyOnWriteArrayList<>();
    private final List<Election> elections = new ArrayList<>();
    private final ElectionRuntime runtime = ElectionRuntime.create();
    private final InMemoryStore store = SimulatedStore.inMemory();
    private final Jobs jobs = Jobs.of(store, "shop");

    @AfterEach
    void close() {
        elections.forEach(Election::close);
        runtime.close();
        store.close();
    }

    private Election start(UnaryOperator<ScheduleBuilder> settings, JdbcJob.PartitionWork work) {
        Election election = Election.on(store)
                .runtime(runtime)
                .name("shop")
                .candidate("host-" + elections.size())
                .drainTimeout(Duration.ofSeconds(8))
                .join();
        elections.add(election);
        RunWork guarded = JdbcJob.guardedPartitioned("bill", pool, work);
        settings.apply(election.schedule(NEVER).name("bill")).startRuns(run -> {
            attempts.add(run.job() + "#" + run.attempt());
            guarded.run(run);
        });
        return election;
    }

    private void request(int partitions) throws Exception {
        eventually(
                "the job exists",
                () -> jobs.listWithPartitions().get().values().stream()
                        .anyMatch(all -> Math.max(1, all.size()) == partitions));
        jobs.runNow("bill").get();
    }

    private JobStatus awaitSuccess() throws Exception {
        eventually(
                "the slot has succeeded",
                () -> jobs.status("bill").get().lastSuccess().isPresent());
        return jobs.status("bill").get();
    }

    @Test
    void aFailureNamesItsRootCauseAndItsFirstPiecesButNoSecret() throws Exception {
        start(job -> job, (partition, pieces, slot) -> {
            for (int i = 0; i < 7; i++) {
                var _ = catchThrowable(() -> pieces.atLeastOnce("rate-" + attempts.size() + "-" + mails.size(), key -> {
                    mails.add(key);
                    throw new IllegalStateException(
                            "no rate",
                            new IOException(
                                    "GET \"https://ada:pw@rates.example:8443/v1?name=a b&key=SECRET\": refused"));
                }));
            }
        });
        request(1);

        JobRun last = eventually(
                        "a run has ended", () -> jobs.status("bill").get().lastRun(), Optional::isPresent)
                .orElseThrow();
        assertThat(last.failure())
                .contains("; caused by java.io.IOException: GET \"https://rates.example:8443/…\": refused")
                .endsWith("; failed pieces: rate-1-0, rate-1-1, rate-1-2, rate-1-3, rate-1-4 and 2 more");
    }

    @Test
    void lostMailsAreInTheResultAndStayUntilTheyAreDismissed() throws Exception {
        start(job -> job.partitions(2), (partition, pieces, slot) -> {
            for (int mail = 0; mail < 3 * partition.index(); mail++) {
                String name = "mail/" + mail;
                assertThatThrownBy(() -> pieces.atMostOnce(name, key -> {
                            throw new IOException("timeout");
                        }))
                        .hasMessageContaining("timeout");
            }
        });
        request(2);
        JobRun last = awaitSuccess().lastRun().orElseThrow();

        assertThat(last.failure())
                .isEqualTo("lost pieces that run at most once: 3; lost pieces: mail/0, mail/1, mail/2");
        assertThat(jobs.progress("bill").get().lost()).containsExactly(new JobProgress.Lost(last.slot(), 3));
        jobs.dismiss("bill", last.slot()).get();
        assertThat(jobs.progress("bill").get().lost()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"P7D, mail/bob", "PT0S, ''"})
    void aRunShowsThePieceThatItIsIn(Duration messagesKept, String shown) throws Exception {
        CountDownLatch answers = new CountDownLatch(1);
        start(job -> job.failureMessagesKept(messagesKept), (partition, pieces, slot) -> {
            pieces.atMostOnce("mail/ada", mails::add);
            pieces.atMostOnce("mail/bob", key -> answers.await());
        });
        request(1);
        eventually(
                "the position is noted",
                () -> jobs.progress("bill").get().runs().stream()
                        .anyMatch(
                                run -> run.piecesDone() == 1 && run.pieceBegan().isPresent()));
        JobProgress.Running hung = jobs.progress("bill").get().runs().get(0);
        answers.countDown();

        assertThat(hung.piece()).isEqualTo(shown);
        assertThat(hung.slowAt()).isEqualTo(hung.pieceBegan().map(began -> began.plusSeconds(300)));
        awaitSuccess();
        assertThat(jobs.progress("bill").get().runs()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, SKIP", "2, LATEST", "2, CATCH_UP", "1, LATEST"})
    void aShutdownStopsTheRunBetweenPiecesAndCostsNoAttempt(int partitions, MissedRuns missed) throws Exception {
        List<RuntimeException> caught = new CopyOnWriteArrayList<>();
        CountDownLatch hasClosed = new CountDownLatch(1);
        JdbcJob.PartitionWork work = (partition, pieces, slot) -> {
            for (int mail = 0; mail < 120; mail++) {
                String name = partition.index() + "/" + mail;
                try {
                    pieces.atMostOnce(name, key -> {
                        hasClosed.await(100, TimeUnit.MILLISECONDS);
                        mails.add(name);
                    });
                } catch (RuntimeException failure) {
                    caught.add(failure);
                }
            }
        };
        UnaryOperator<ScheduleBuilder> settings =
                job -> job.partitions(partitions).missedRuns(missed).attemptsMax(1);
        Election old = start(settings, work);
        request(partitions);
        eventually("the job mails", () -> mails.size() > 4);
        old.close();
        hasClosed.countDown();
        start(settings, work);
        JobStatus done = awaitSuccess();

        assertThat(mails).hasSize(120 * partitions).doesNotHaveDuplicates();
        assertThat(caught).isEmpty();
        assertThat(done.failures()).isZero();
        assertThat(attempts).hasSize(2 * partitions).doesNotHaveDuplicates();
    }

    @Test
    void aRunStopsEarlyIfItsPiecesAreLongAndKeepsAllItsAttempts() throws Exception {
        CountDownLatch hasClosed = new CountDownLatch(1);
        JdbcJob.PartitionWork work = (partition, pieces, slot) -> {
            for (int mail = 0; mail < 9; mail++) {
                pieces.atMostOnce("mail/" + mail, key -> {
                    hasClosed.await(2_900, TimeUnit.MILLISECONDS);
                    mails.add(key);
                });
            }
            if (attempts.size() == 2) {
                throw new IOException("no paper");
            }
        };
        UnaryOperator<ScheduleBuilder> settings =
                job -> job.failedRuns(FailedRuns.RETRY).attemptsMax(2);
        Election old = start(settings, work);
        request(1);
        eventually("the job mails", () -> !mails.isEmpty());
        old.close();
        hasClosed.countDown();
        assertThat(jobs.progress("bill").get().failedSlots()).isZero();
        start(settings, work);
        awaitSuccess();

        assertThat(mails).hasSize(9);
        assertThat(attempts).containsExactly("bill#1", "bill#2", "bill#3");
    }

    @Test
    void theMonitorOfAJobThatCatchesUpIsToldOfAFailedSlotAfterALaterSuccess() throws Exception {
        List<JobProgress> told = new CopyOnWriteArrayList<>();
        runtime.addMonitor(new ElectionMonitor() {
            @Override
            public void jobProgressed(Job job, JobProgress progress) {
                told.add(progress);
            }
        });
        start(job -> job.missedRuns(MissedRuns.CATCH_UP).attemptsMax(1), (partition, pieces, slot) -> {
            if (attempts.size() == 1) {
                throw new IOException("no paper");
            }
        });
        request(1);
        eventually("it is given up", () -> jobs.unfinished("bill").get().givenUp() == 1);
        request(1);
        eventually("a success is told", () -> told.getLast().usual().isPresent());

        assertThat(told.getLast().failedSlots()).isOne();
    }

    @Test
    void aMailThatWasNotSentIsRepeatedEvenIfItsRunWasInterrupted() throws Exception {
        JdbcJob.limitTransactions(pool, 1);
        CountDownLatch connects = new CountDownLatch(1);
        CountDownLatch hasTurn = new CountDownLatch(1);
        CompletableFuture<Thread> sender = new CompletableFuture<>();
        start(job -> job.partitions(2).failedRuns(FailedRuns.RETRY), (partition, pieces, slot) -> {
            if (partition.index() == 0) {
                connects.await();
                pieces.once("in the way", connection -> {
                    hasTurn.countDown();
                    eventually("the sender waits", () -> sender.get().getState() != Thread.State.RUNNABLE);
                });
                return;
            }
            pieces.atMostOnce("mail", key -> {
                if (!sender.isDone()) {
                    connects.countDown();
                    hasTurn.await();
                    Thread.currentThread().interrupt();
                    sender.complete(Thread.currentThread());
                    throw new NothingSentException("connect timed out");
                }
                mails.add(key);
            });
        });
        request(2);
        awaitSuccess();

        assertThat(mails).hasSize(1);
    }

    @Test
    void aMailThatWasNotSentIsRepeatedWithoutFurtherRecords() throws Exception {
        AtomicInteger refusals = new AtomicInteger(3);
        RunWork job = JdbcJob.guardedInPieces(
                "bill",
                pool,
                (pieces, slot) -> pieces.atMostOnce("mail", key -> {
                    if (refusals.getAndDecrement() > 0) {
                        throw new NothingSentException("connection refused");
                    }
                    mails.add(key);
                }));
        for (int attempt = 1; attempt <= 3; attempt++) {
            Run run = attempt(attempt);
            assertThatThrownBy(() -> job.run(run)).hasMessageContaining("connection refused");
        }
        job.run(attempt(4));
        job.run(attempt(5));

        assertThat(mails).hasSize(1);
        try (Connection connection = pool.getConnection();
                ResultSet last = connection
                        .createStatement()
                        .executeQuery("SELECT MAX(operation_number) FROM mandate_operation")) {
            assertThat(last.next()).isTrue();
            assertThat(last.getInt(1)).isEqualTo(2);
        }
    }

    @Test
    void aMailThatWasNotSentAtFirstIsNeverSentTwiceAtAnyFault() {
        JobCheck check = new JobCheck();
        AtomicBoolean isDown = new AtomicBoolean();
        RunWork job = JdbcJob.guardedInPieces("bill", check.observe(pool), (pieces, slot) -> {
            GuardedAction<String> send = key -> {
                if (isDown.getAndSet(false)) {
                    throw new NothingSentException("connection refused");
                }
                mails.add(key);
            };
            try {
                pieces.atMostOnce("mail", send);
            } catch (NothingSentException refused) {
                pieces.atMostOnce("mail", send);
            }
        });
        check.verify(
                job,
                () -> {
                    mails.clear();
                    isDown.set(true);
                },
                () -> assertThat(mails).hasSizeLessThan(2));
    }

    @Test
    @SuppressWarnings("NullAway")
    void aPieceWithoutANameIsRefusedWithItsBounds() {
        RunWork job = JdbcJob.guardedInPieces("bill", pool, (pieces, slot) -> pieces.once(null, connection -> {}));
        assertThatThrownBy(() -> job.run(attempt(1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("needs a name of 1 to 150");
    }

    private static Run attempt(int number) {
        return new Run(StoppedTerm.of("shop", "a", number), "bill", Instant.EPOCH, number, false);
    }

    @Test
    void onlySoManyPartitionsWorkAtOnceAndOneThatWaitsForARetryTakesNoPlace() throws Exception {
        AtomicInteger working = new AtomicInteger();
        CountDownLatch mayEnd = new CountDownLatch(1);
        start(job -> job.partitions(6).partitionsAtOnce(2).failedRuns(FailedRuns.RETRY), (partition, pieces, slot) -> {
            working.incrementAndGet();
            mayEnd.await();
            if (partition.index() < 2) {
                throw new IOException("no tax rate");
            }
            mails.add(partition.name());
        });
        request(6);
        eventually(
                "four wait",
                () -> jobs.progress("bill").get().runs().stream()
                                        .filter(JobProgress.Running::waits)
                                        .count()
                                == 4
                        && working.get() >= 2);
        assertThat(working).hasValue(2);
        mayEnd.countDown();

        eventually("the healthy partitions are done", () -> mails.size() == 4);
    }

    @Test
    void partitionsThatWaitForAPlaceAtAShutdownGoOnElsewhere() throws Exception {
        CountDownLatch hasClosed = new CountDownLatch(1);
        JdbcJob.PartitionWork work = (partition, pieces, slot) -> {
            for (int piece = 0; hasClosed.getCount() > 0; piece++) {
                pieces.atLeastOnce("piece-" + piece, key -> hasClosed.await(20, TimeUnit.MILLISECONDS));
            }
            mails.add(partition.name());
        };
        UnaryOperator<ScheduleBuilder> settings =
                job -> job.partitions(4).partitionsAtOnce(1).attemptsMax(1);
        Election old = start(settings, work);
        request(4);
        eventually("all have begun", () -> jobs.progress("bill").get().runs().size() == 4);
        old.close();
        hasClosed.countDown();
        start(settings, work);

        assertThat(awaitSuccess().failures()).isZero();
        assertThat(mails).hasSize(4);
    }

    @Test
    void aReplacedLeaderLeavesALoopThatCatchesItsPieces() throws Exception {
        RunWork guarded = JdbcJob.guardedInPieces("bill", pool, (pieces, slot) -> {
            for (String order : List.of("ada", "bob", "eve")) {
                mails.add(order);
                try {
                    pieces.once(order, connection -> {});
                } catch (RuntimeException ofThisOrder) {
                    attempts.add(order);
                }
            }
        });
        guarded.run(new Run(StoppedTerm.of("shop", "successor", 2), "bill", Instant.EPOCH, 1, false));
        mails.clear();

        assertThatThrownBy(() -> guarded.run(
                        new Run(StoppedTerm.of("shop", "replaced", 1), "bill", Instant.EPOCH.plusSeconds(1), 1, false)))
                .isInstanceOf(StaleTokenException.class);
        assertThat(mails).containsExactly("ada");
    }

    @Test
    void aRunThatTheEndOfItsTermHasInterruptedLeavesItsLoop() throws Exception {
        Election election = Election.on(store).runtime(runtime).name("shop").join();
        elections.add(election);
        Leadership led = election.lead().get();
        RunWork guarded = JdbcJob.guardedInPieces("bill", pool, (pieces, slot) -> {
            led.close();
            Thread.currentThread().interrupt();
            for (String order : List.of("ada", "bob")) {
                mails.add(order);
                try {
                    pieces.once(order, connection -> {});
                } catch (RuntimeException ofThisOrder) {
                    attempts.add(order);
                }
            }
        });

        assertThatThrownBy(() -> guarded.run(new Run(led.term(), "bill", Instant.EPOCH, 1, false)))
                .isInstanceOf(TermEndedException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(mails).containsExactly("ada");
    }

    @Test
    void fourPartitionsWorkAtOnceByDefault() throws Exception {
        CountDownLatch mayEnd = new CountDownLatch(1);
        start(job -> job.partitions(7), (partition, pieces, slot) -> mayEnd.await());
        request(7);

        eventually(
                "three of seven wait",
                () -> jobs.progress("bill").get().runs(),
                runs -> runs.size() == 7
                        && runs.stream().filter(JobProgress.Running::waits).count() == 3);
        mayEnd.countDown();
        awaitSuccess();
    }
}
