package io.mandate.election.internal.jobs.driver;

import io.mandate.election.JobRun;
import io.mandate.election.internal.jobs.admin.JobAdmin;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.stored.JobRecord;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Changes a job's record while one run is in progress, one change after the other. It writes as an operator does, so
 * the leader finds the change when it records the run's end. Confined to the loop.
 */
final class RunNotes {
    private final JobAdmin admin;
    private final JobKeys keys;
    private final long token;
    private final JobRun run;
    private final Consumer<JobRecord> written;
    private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);

    /** @param written gets the record after each change, on any thread */
    RunNotes(JobAdmin admin, JobKeys keys, long token, JobRun run, Consumer<JobRecord> written) {
        this.written = written;
        this.admin = admin;
        this.keys = keys;
        this.token = token;
        this.run = run;
    }

    /**
     * Applies a change after all earlier changes. Completes with false if the store has failed, or if the record no
     * longer shows this run.
     */
    CompletableFuture<Boolean> write(UnaryOperator<JobRecord> change) {
        last = last.thenCompose(before -> admin.write(keys, job -> hasRun(job) ? change.apply(job) : job))
                .handle((job, failure) -> {
                    if (failure != null || !hasRun(job)) {
                        return false;
                    }
                    written.accept(job);
                    return true;
                });
        return last;
    }

    private boolean hasRun(JobRecord job) {
        return job.holder().token() == token
                && job.progress()
                        .running()
                        .filter(it -> it.slot().equals(run.slot()) && it.attempt() == run.attempt())
                        .isPresent();
    }
}
