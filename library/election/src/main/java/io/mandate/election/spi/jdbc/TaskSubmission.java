package io.mandate.election.spi.jdbc;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * What a framework knows of a task that a job under the session guard gives to an executor or a scheduler.
 *
 * @param kind the class of the application's task. A delayed task that descends from one of its own kind gets no guard,
 *     because a task that repeats itself does not belong to the run that has started it
 * @param delay how long from now the task is due. A hand-over does not wait for a task that is due after the drain
 *     timeout
 * @param isCancelled whether the task will never begin. It is called on the thread that renews leases, and must not
 *     block
 * @param awaitedFor how long the executor would wait for the task at a shutdown. A hand-over waits as long, if that is
 *     longer than the drain timeout
 * @apiNote For integrations.
 */
public record TaskSubmission(Class<?> kind, Duration delay, BooleanSupplier isCancelled, Duration awaitedFor) {
    /** Describes a task that runs as soon as its executor has a thread. */
    public static TaskSubmission undelayed(Duration awaitedFor) {
        return new TaskSubmission(Runnable.class, Duration.ZERO, () -> false, awaitedFor);
    }
}
