package io.mandate.election.job;

import io.mandate.election.internal.jdbc.runs.JobRunner;
import io.mandate.election.internal.run.ExecutorCalls;
import io.mandate.election.internal.run.RunContext;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;

/**
 * Declares that writes leave the guarded transaction on purpose, as those of an audit log do. Such writes can happen
 * twice, and a replaced leader can make them. Writes that join the guarded transaction stay guarded. Under a
 * {@link SessionGuard}, the declaration exempts from the guard the connections that the work borrows, and the tasks
 * that it hands over.
 *
 * @apiNote For applications with jobs.
 */
public final class Unguarded {
    private Unguarded() {}

    /**
     * Runs work on this thread, and allows it to write outside the guarded transaction. If the writes have a
     * transaction of their own, put this call around that transaction and not within it, because JPA writes at the
     * commit.
     */
    public static void run(Runnable work) {
        try (var _ = JobRunner.enterUnguarded()) {
            work.run();
        }
    }

    /** As {@link #run}, for work that has a result or throws checked exceptions. */
    public static <T> T call(Callable<T> work) throws Exception {
        try (var _ = JobRunner.enterUnguarded()) {
            return work.call();
        }
    }

    /**
     * Declares that an executor needs no guard, as when its tasks write to no database, and returns it. The Spring Boot
     * starter then accepts it in a field of a job's class.
     */
    public static <E extends Executor> E executor(E executor) {
        ExecutorCalls.declareUnguarded(executor);
        return executor;
    }

    /** Returns whether this thread is within {@link #run}. */
    public static boolean isDeclared() {
        return RunContext.current().isUnguarded();
    }
}
