package io.mandate.election;

/**
 * Work that runs by a schedule on the leader, and gets a description of each run.
 *
 * @apiNote For applications with jobs.
 */
@FunctionalInterface
public interface RunWork {
    /**
     * Does the work of one slot. The work runs on a separate thread, which is interrupted when the term ends, and when
     * the time limit or the drain timeout has passed.
     *
     * <p>A slot may run more than once: with {@link MissedRuns#CATCH_UP} or {@link MissedRuns#LATEST} if its run was
     * aborted, and with {@link FailedRuns#RETRY} if its run failed. Pass {@link Run#operationId} to a guard's
     * {@code once}, so that a repeated run changes nothing.
     *
     * @throws Exception if the run fails. The exception is logged and handled by the {@link FailedRuns} policy; it ends
     *     neither the term nor the schedule
     */
    void run(Run run) throws Exception;
}
