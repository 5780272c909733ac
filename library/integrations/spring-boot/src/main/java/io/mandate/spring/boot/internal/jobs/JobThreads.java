package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Run;
import io.mandate.election.RunWork;

/**
 * Takes the runs of a job to the thread on which they work, and gives them what Spring gives a scheduled task there.
 */
public interface JobThreads {
    /** Runs the work, and waits for it. */
    void run(Run run, RunWork work) throws Exception;

    /** As {@link #run}, for a run that a test has made, and that no schedule knows. */
    default void runInCheck(Run run, RunWork work) throws Exception {
        run(run, work);
    }
}
