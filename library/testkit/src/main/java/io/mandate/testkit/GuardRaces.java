package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** The checks of {@link GuardConformance} in which several threads write. */
final class GuardRaces<R> {
    private static final int WRITERS = 4;
    private static final int ENTRIES_PER_WRITER = 10;

    /**
     * How long a test holds a writer so that others can overtake it. If the guard uses a lock, the others wait instead,
     * and no write is lost.
     */
    private static final long HOLD_MILLIS = 300;

    private static final long WAIT_SECONDS_MAX = 30;

    private final GuardConformance<R> suite;

    GuardRaces(GuardConformance<R> suite) {
        this.suite = suite;
    }

    /** Freezes an operation after its changes until a successor has done the same operation. */
    void overtakeFrozen(Term old) throws Exception {
        Guard<R> predecessor = suite.open();
        Guard<R> successor = suite.open();
        CompletableFuture<Boolean> frozen = new CompletableFuture<>();
        CountDownLatch thawed = new CountDownLatch(1);
        CompletableFuture<WriteOutcome> told = CompletableFuture.supplyAsync(
                () -> WriteOutcome.of(() -> predecessor.once(old, "invoice 7", resource -> {
                    suite.append(resource, "frozen");
                    frozen.complete(true);
                    thawed.await();
                    return "by the predecessor";
                })),
                GuardRaces::start);
        try {
            CompletableFuture.anyOf(frozen, told).get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            assertThat(frozen).as("the predecessor has begun its work").isCompleted();
            Term next = suite.nextTerm();
            CompletableFuture<String> written = CompletableFuture.supplyAsync(
                    () -> successor.once(next, "invoice 7", suite.appending("new", "by the successor")),
                    GuardRaces::start);
            assertThat(written.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS)).isEqualTo("by the successor");
        } finally {
            thawed.countDown();
        }
        assertThat(told.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS))
                .as("what the predecessor is told")
                .isNotEqualTo(WriteOutcome.WRITTEN);
    }

    /** Holds a writer within its work while its successor writes. */
    void overtakeHeld() throws Exception {
        Term old = suite.nextTerm();
        Guard<R> successor = suite.open();
        AtomicBoolean held = new AtomicBoolean();
        CompletableFuture<String> next = new CompletableFuture<>();
        try {
            suite.open().update(old, resource -> {
                if (held.compareAndSet(false, true)) {
                    Term newer = suite.nextTerm();
                    CompletableFuture.supplyAsync(
                                    () -> successor.update(newer, suite.appending("new")), GuardRaces::start)
                            .whenComplete((done, failure) -> complete(next, done, failure));
                    hold(next);
                }
                suite.append(resource, "late");
                return "";
            });
        } catch (OutcomeUnknownException endedInItsCommit) {
            // The late write may or may not have committed, and the assertion below accepts both.
        } catch (GuardException | TermEndedException refused) {
            assertThat(suite.entries()).doesNotContain("late");
        }
        next.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        assertThat(suite.entries()).as("late before new, or refused").isIn(List.of("late", "new"), List.of("new"));
    }

    private static void start(Runnable task) {
        new Thread(task, "guarded-writer").start();
    }

    private static void complete(CompletableFuture<String> future, String done, Throwable failure) {
        if (failure == null) {
            future.complete(done);
        } else {
            future.completeExceptionally(failure);
        }
    }

    private static void hold(CompletableFuture<?> overtaking) throws Exception {
        try {
            overtaking.get(HOLD_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException theGuardLocks) {
            // The guard makes the successor wait, so the successor writes after this writer.
        }
    }

    /** Lets several writers of one term append at the same time. */
    void writeAtOnce() throws Exception {
        Term term = suite.nextTerm();
        CyclicBarrier allHaveRead = new CyclicBarrier(WRITERS);
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        List<String> all = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            Guard<R> own = suite.open();
            String name = "writer-" + writer + "-";
            for (int i = 0; i < ENTRIES_PER_WRITER; i++) {
                all.add(name + i);
            }
            writers.add(CompletableFuture.runAsync(
                    () -> {
                        AtomicBoolean met = new AtomicBoolean();
                        for (int i = 0; i < ENTRIES_PER_WRITER; i++) {
                            String entry = name + i;
                            own.update(term, resource -> {
                                if (met.compareAndSet(false, true)) {
                                    meet(allHaveRead);
                                }
                                suite.append(resource, entry);
                                return "";
                            });
                        }
                    },
                    GuardRaces::start));
        }
        for (CompletableFuture<Void> writer : writers) {
            writer.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        }
        assertThat(suite.entries()).containsExactlyInAnyOrderElementsOf(all);
    }

    /**
     * Waits briefly for the other writers, so that their writes overlap. Otherwise one could finish before the next
     * begins.
     */
    private static void meet(CyclicBarrier others) throws InterruptedException {
        try {
            others.await(HOLD_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | BrokenBarrierException theGuardLocks) {
            // The guard makes the other writers wait, so they write one after the other.
        }
    }
}
