package io.mandate.election.spi;

import io.mandate.election.ElectionRuntime;
import io.mandate.election.Schedule;
import io.mandate.election.internal.elections.runtime.RuntimeAccess;
import io.mandate.election.internal.elections.runtime.ScheduleAccess;
import io.mandate.election.internal.threads.UserCodeExecutor;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * Helpers for integrations that run the jobs of a framework on a leader. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class Frameworks {
    private Frameworks() {}

    /**
     * Returns a schedule whose slots a framework computes, for example from its own dialect of cron.
     *
     * <p><b>The function runs on the thread that renews leases.</b> It must return at once, and must not call code of
     * the application. If the function blocks, terms expire. If it throws, or returns a time that is not later than its
     * argument, the library treats that as an internal error, and ends all terms of the lease.
     *
     * @param slotAfter a function that returns the first slot after the given time. It must give the same result in
     *     every process and on any thread. If no slot is left, it returns a time that is centuries away
     */
    public static Schedule schedule(UnaryOperator<Instant> slotAfter) {
        return ScheduleAccess.of(Objects.requireNonNull(slotAfter, "slotAfter"));
    }

    /**
     * Returns the executor that the elections of a runtime use by default. Wrap this executor to run their work in a
     * framework's context, such as a class loader. Each running task has its own thread, so no task is queued or
     * rejected. Closing the runtime ends the threads.
     */
    @SuppressWarnings("UnnecessaryMethodReference") // It hides the pool, which only the runtime may shut down.
    public static Executor workers(ElectionRuntime runtime) {
        return RuntimeAccess.driverOf(runtime).workers()::execute;
    }

    /**
     * Marks an executor that never blocks its caller, such as one that wraps {@link #workers}. The elections of this
     * runtime then call it directly, which saves a thread for each task.
     */
    public static Executor nonBlocking(ElectionRuntime runtime, Executor executor) {
        return UserCodeExecutor.direct(executor, RuntimeAccess.driverOf(runtime).workers());
    }
}
