package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.internal.shared.integration.JobOwner;
import io.mandate.election.job.GuardedRuns;
import io.mandate.election.job.SessionGuard;
import java.util.Optional;
import java.util.function.Supplier;

/** What keeps a replaced leader of a job from committing. */
public sealed interface JobGuard {
    /** Whether a run goes on after its term, until another instance has replaced it. */
    default boolean lasts() {
        return false;
    }

    record None(boolean lasts) implements JobGuard {}

    /** The session guard. */
    record Session(SessionGuard guard, boolean lasts) implements JobGuard {}

    /**
     * The guard of an exactly-once job.
     *
     * @param owner names the election in which the job has committed, if the database has answered at startup
     */
    record Transaction(Supplier<GuardedRuns> runs, boolean inPieces, Supplier<Optional<JobOwner>> owner)
            implements JobGuard {}
}
