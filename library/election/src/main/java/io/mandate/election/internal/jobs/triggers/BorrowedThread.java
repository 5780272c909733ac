package io.mandate.election.internal.jobs.triggers;

import io.mandate.election.Run;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.threads.InterruptibleRun;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.spi.trigger.FrameworkScheduler;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves a run from its own thread, which then only waits, to a thread of a framework's scheduler. */
public final class BorrowedThread {
    private static final Logger LOG = LoggerFactory.getLogger(BorrowedThread.class);

    /**
     * How often a waiting run asks its queue. A scheduler with a free thread has begun the run before the first time.
     */
    private static final long POLL_MILLIS = 500;

    private final Run run;
    private final RunSignals signals;
    private final ThreadQueue queue;
    private final FrameworkScheduler scheduler;
    private final ThreadQueue.Place place;

    /** Completes with true when a thread of the scheduler has the run, and with false when it is too late for that. */
    private final CompletableFuture<Boolean> borrowed = new CompletableFuture<>();

    /** What the thread that has the run is to do. */
    private final CompletableFuture<Runnable> rest = new CompletableFuture<>();

    private BorrowedThread(Run run, RunSignals signals, ThreadQueue queue, FrameworkScheduler scheduler) {
        this.run = run;
        this.signals = signals;
        this.queue = queue;
        this.scheduler = scheduler;
        this.place = queue.add(signals.slowAfter().orElse(ThreadQueue.OTHER_TASK_SLOW));
    }

    /** As {@code FrameworkJobs.Threads.continueOn}. */
    public static void run(Run run, ThreadQueue queue, FrameworkScheduler scheduler, Runnable task) throws Exception {
        RunSignals signals =
                RunSignals.of(run).orElseThrow(() -> new IllegalArgumentException("no schedule has begun " + run));
        signals.waits(true);
        if (signals.makesWay()) {
            throw new InterruptedException("the run was withdrawn before it had a thread");
        }
        BorrowedThread thread = new BorrowedThread(run, signals, queue, scheduler);
        try {
            CompletableFuture<Optional<Throwable>> ended = thread.begin(task);
            CompletableFuture.anyOf(ended, signals.abandoned()).join();
            if (!ended.isDone()) {
                throw new InterruptedException("the framework has shut down without the run");
            }
            ended.join().ifPresent(BorrowedThread::rethrow);
        } finally {
            thread.borrowed.complete(false);
            thread.rest.complete(() -> {});
            queue.leave(thread.place);
        }
    }

    /** Returns the end of the task, with its exception. */
    private CompletableFuture<Optional<Throwable>> begin(Runnable task) throws Exception {
        try {
            scheduler.execute(() -> {
                if (borrowed.complete(true)) {
                    rest.join().run();
                } else {
                    awaitPassingRun();
                }
            });
            queue.submitted(place);
            awaitThread();
        } catch (RuntimeException rejected) {
            signals.goesOn();
            throw rejected;
        }
        if (run.term().remaining().isZero()) {
            throw new InterruptedException("the term has ended before the work began");
        }
        signals.goesOn();
        CompletableFuture<Optional<Throwable>> ended = new CompletableFuture<>();
        InterruptibleRun work =
                InterruptibleRun.continuing(task::run, thrown -> ended.complete(Optional.ofNullable(thrown)));
        rest.complete(() -> {
            work.run();
            if (queue.mayHaveBlocked(place)) {
                awaitPassingRun();
            }
            ended.join().ifPresent(BorrowedThread::rethrow);
        });
        return ended;
    }

    /**
     * Keeps a thread of the scheduler, which is free again, for as long as a run works in its place. The framework's
     * other tasks then wait for that run, and so does its shutdown.
     */
    private void awaitPassingRun() {
        try {
            while (queue.schedulerGoesOn()) {
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException shutdown) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitThread() throws InterruptedException, ExecutionException {
        boolean hasThread = isBorrowedSoon();
        while (true) {
            switch (queue.next(place, hasThread)) {
                case WORK -> {
                    return;
                }
                case PASS -> {
                    if (signals.hasOtherCandidate().get() && borrowed.complete(false)) {
                        pass();
                        return;
                    }
                    queue.postpone(place);
                }
                case WAIT -> {}
            }
            if (hasThread) {
                Thread.sleep(POLL_MILLIS);
            } else {
                hasThread = isBorrowedSoon();
            }
        }
    }

    private boolean isBorrowedSoon() throws InterruptedException, ExecutionException {
        try {
            return borrowed.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException stillWaits) {
            return false;
        }
    }

    /** Lets a new thread stand in for the scheduler's. */
    private void pass() throws InterruptedException, ExecutionException {
        if (queue.confirm()) {
            LOG.warn(
                    "scheduler-is-blocked election={} schedule={} consequence=\"{}\" remedy=\"{}\"",
                    LogText.word(run.term().election()),
                    LogText.word(run.job()),
                    "the jobs run one at a time beside the slow task that has the scheduler's thread",
                    "find that task in a thread dump, and give its calls a timeout");
        }
        CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("mandate-scheduler").start(() -> {
            try {
                scheduler.executeHere(() -> {
                    if (hasBegun.complete(true)) {
                        rest.join().run();
                    }
                });
            } finally {
                hasBegun.complete(false);
            }
        });
        if (!hasBegun.get()) {
            throw new InterruptedException("the scheduler has dropped the run");
        }
    }

    private static void rethrow(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        throw thrown instanceof RuntimeException failure ? failure : new UndeclaredThrowableException(thrown);
    }
}
