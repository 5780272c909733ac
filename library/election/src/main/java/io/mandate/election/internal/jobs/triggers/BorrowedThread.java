package io.mandate.election.internal.jobs.triggers;

import io.mandate.election.Run;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.threads.InterruptibleRun;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Moves a run from its own thread, which then only waits, to a thread of a framework's scheduler. */
public final class BorrowedThread {
    private BorrowedThread() {}

    /** As {@code FrameworkJobs.continueOn}. */
    public static void run(Run run, Executor scheduler, Runnable task) throws Exception {
        RunSignals signals =
                RunSignals.of(run).orElseThrow(() -> new IllegalArgumentException("no schedule has begun " + run));
        signals.waits(true);
        if (signals.makesWay()) {
            throw new InterruptedException("the run was withdrawn before it had a thread");
        }
        CompletableFuture<Boolean> arrived = new CompletableFuture<>();
        CompletableFuture<Runnable> rest = new CompletableFuture<>();
        CompletableFuture<Optional<Throwable>> ended = new CompletableFuture<>();
        try {
            try {
                scheduler.execute(() -> {
                    arrived.complete(true);
                    rest.join().run();
                });
            } catch (RuntimeException rejected) {
                signals.goesOn();
                throw rejected;
            }
            arrived.get();
            if (run.term().remaining().isZero()) {
                throw new InterruptedException("the term has ended before the work began");
            }
            signals.goesOn();

            InterruptibleRun work =
                    InterruptibleRun.continuing(task::run, thrown -> ended.complete(Optional.ofNullable(thrown)));
            rest.complete(() -> {
                work.run();
                ended.join().ifPresent(BorrowedThread::rethrow);
            });
        } finally {
            rest.complete(() -> {});
        }
        CompletableFuture.anyOf(ended, signals.abandoned()).join();
        if (!ended.isDone()) {
            throw new InterruptedException("the framework has shut down without the run");
        }
        ended.join().ifPresent(BorrowedThread::rethrow);
    }

    private static void rethrow(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        throw thrown instanceof RuntimeException failure ? failure : new UndeclaredThrowableException(thrown);
    }
}
