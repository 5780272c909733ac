package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.jobs.triggers.BorrowedThread;
import io.mandate.election.internal.jobs.triggers.ThreadQueue;
import io.mandate.election.spi.trigger.FrameworkScheduler;
import io.mandate.testkit.internal.StoppedTerm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BorrowedThreadTest {
    private final AtomicLong nanos = new AtomicLong();
    private final ThreadQueue queue = new ThreadQueue(nanos::get);
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> hang = new CompletableFuture<>();
    private final AtomicInteger looks = new AtomicInteger();
    private volatile boolean hasOtherCandidate;

    @AutoClose("shutdownNow")
    private final ExecutorService onlyThread = Executors.newSingleThreadExecutor();

    private final FrameworkScheduler scheduler = new FrameworkScheduler() {
        @Override
        public void execute(Runnable task) {
            onlyThread.execute(task);
        }

        @Override
        public void executeHere(Runnable task) {
            done.add("decorated");
            task.run();
        }
    };

    private final class Signals extends RunSignals {
        @Override
        public void waits(boolean beforeWork) {}

        @Override
        public void goesOn() {}

        @Override
        public void advanced() {}

        @Override
        public boolean isResumed() {
            return false;
        }

        @Override
        public Optional<Duration> slowAfter() {
            return Optional.of(Duration.ofMinutes(1));
        }

        @Override
        public CompletableFuture<Boolean> hasOtherCandidate() {
            boolean answer = hasOtherCandidate;
            looks.incrementAndGet();
            return CompletableFuture.completedFuture(answer);
        }
    }

    private FutureTask<Run> start(String job, Runnable work) {
        Run run = new Run(StoppedTerm.of("shop", "instance", 1), job, Instant.EPOCH, 1, false);
        Signals signals = new Signals();
        signals.open(run);
        FutureTask<Run> waiting = new FutureTask<>(() -> {
            try {
                BorrowedThread.run(run, queue, scheduler, work);
                return run;
            } finally {
                signals.close(run);
            }
        });
        Thread.startVirtualThread(waiting);
        return waiting;
    }

    @Test
    void theSchedulersThreadWaitsForARunThatWorksInItsPlace() throws Exception {
        hasOtherCandidate = true;
        CompletableFuture<Thread> ofScheduler = new CompletableFuture<>();
        FutureTask<Run> slow = start("rates", () -> {
            ofScheduler.complete(Thread.currentThread());
            hang.join();
        });
        Thread thread = ofScheduler.get();
        nanos.addAndGet(Duration.ofMinutes(2).toNanos());
        Future<Boolean> plain = onlyThread.submit(() -> done.add("plain"));
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        var _ = start("relay", () -> {
            done.add("began");
            mayEnd.join();
            done.add("ended");
        });
        eventually("the second run passes", () -> done.contains("began"));

        hang.complete(true);
        slow.get();
        eventually(
                "the thread goes on or waits", () -> plain.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        mayEnd.complete(true);
        plain.get();

        assertThat(done).containsExactly("decorated", "began", "ended", "plain");
    }

    @Test
    void aRunPassesAHungOneOnlyWhileAnotherCandidateIsAliveAndThenRunsOnce() throws Exception {
        FutureTask<Run> hung = start("rates", () -> {
            done.add("hangs");
            hang.join();
        });
        eventually("the first run hangs", () -> !done.isEmpty());
        nanos.addAndGet(Duration.ofMinutes(2).toNanos());
        FutureTask<Run> relay = start("relay", () -> done.add("relayed"));
        eventually(
                "the store is asked twice",
                () -> nanos.addAndGet(Duration.ofSeconds(1).toNanos()) > 0 && looks.get() > 1);
        assertThat(done).containsExactly("hangs");

        hasOtherCandidate = true;
        eventually(
                "the second run ends",
                () -> nanos.addAndGet(Duration.ofSeconds(1).toNanos()) > 0 && relay.isDone());
        relay.get();
        hang.complete(true);
        hung.get();
        start("next", () -> done.add("next")).get();

        assertThat(done).containsExactly("hangs", "decorated", "relayed", "next");
    }
}
