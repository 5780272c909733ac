package io.mandate.election;

/** Work that runs by a schedule on the leader, and gets a description of each run. */
@FunctionalInterface
public interface RunWork {
    /**
     * Does the work of one slot, on a thread of its own. That thread is interrupted when the term is over, and when the
     * time limit or the drain timeout has passed.
     *
     * <p>A slot may run a second time: with {@link MissedRuns#CATCH_UP} or {@link MissedRuns#LATEST} if its run was cut
     * off, and with {@link FailedRuns#RETRY}. Give {@link Run#operationId} to a guard's {@code once}, so that the
     * second run changes nothing.
     *
     * @throws Exception is logged, and handled by the policy for failed runs; it ends neither the term nor the schedule
     */
    void run(Run run) throws Exception;
}
