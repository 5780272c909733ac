package io.mandate.election.spi.trigger;

/**
 * A framework's scheduler, as one job uses it. Both methods may drop the task while the framework shuts down.
 *
 * @apiNote For integrations.
 */
public interface FrameworkScheduler {
    /** Runs a task on a thread of the scheduler, after the tasks that wait already. */
    void execute(Runnable task);

    /** Runs a task on the calling thread, with all that the scheduler puts around a task. */
    void executeHere(Runnable task);
}
