package io.mandate.election.internal.jobs.triggers;

import io.mandate.election.JobRun;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.jobs.rules.JobPolicy;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.rules.LastingRuns;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.trigger.JobTrigger;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the trigger of one job on a worker thread, and remembers for {@link NextSlot} what the job's record does not
 * show. Confined to the loop.
 */
public final class SlotPlanner {
    private static final Logger LOG = LoggerFactory.getLogger(SlotPlanner.class);

    private final ElectionDriver election;
    private final Arrival arrival;
    private final JobPolicy policy;
    private final String fields;
    private final Instant offSince;
    private final Instant started;
    private final boolean ledAtStart;

    private long token;
    private Instant taken = Instant.MIN;
    private boolean catchesUp;
    private boolean isFirstTerm = true;
    private boolean hasRun;
    private @Nullable JobRun lastBegun;

    /**
     * @param fields names the job in the log
     * @param ledAtStart whether the candidate led already when the job was started. No other leader has had the job
     *     until then, so what the record expects is void
     */
    public SlotPlanner(
            ElectionDriver election, Arrival arrival, String job, JobPolicy policy, String fields, boolean ledAtStart) {
        this.ledAtStart = ledAtStart;
        this.election = election;
        this.arrival = arrival;
        this.policy = policy;
        this.fields = fields;
        this.offSince = arrival.offSince(job);
        this.started = now();
    }

    public void began(JobRun run) {
        hasRun |= !run.requested();
        lastBegun = run;
    }

    /** Gives the answer on the loop, which is empty if the trigger has thrown. */
    public void plan(JobRecord job, long formerToken, Consumer<Optional<JobStep.Note>> answer) {
        Scheduler loop = election.loop().scheduler();
        if (job.holder().token() != token) {
            isFirstTerm = token == 0;
            JobRun own = lastBegun;
            catchesUp = job.totals()
                    .last()
                    .map(run -> own == null || !LastingRuns.isSame(run, own))
                    .orElse(isFirstTerm);
            token = job.holder().token();
            taken = now();
        }
        JobTrigger trigger = policy.trigger().orElseThrow();
        boolean mayBeginAnew = isFirstTerm
                && !hasRun
                && trigger.restarts()
                // A run since this start shows that the former leader was alive.
                && job.runs()
                        .noneMatch(run -> !run.requested()
                                && run.ended().orElse(run.began()).isAfter(started));
        (mayBeginAnew && !ledAtStart ? arrival.wasAlone() : CompletableFuture.completedFuture(mayBeginAnew))
                .thenCombineAsync(
                        arrival.ledWithoutJobUntil(token, formerToken, taken),
                        (anew, ranElsewhere) -> {
                            catchesUp &= now().isBefore(taken.plus(policy.lateTolerance()));
                            return new NextSlot(
                                    trigger,
                                    policy.lateTolerance(),
                                    offSince,
                                    started,
                                    ranElsewhere,
                                    taken,
                                    anew,
                                    catchesUp,
                                    hasRun);
                        },
                        loop::execute)
                .thenApplyAsync(
                        slot -> slot.of(job),
                        trigger.threads().orElse(election.candidate().workers()))
                .whenComplete((note, failure) -> loop.execute(() -> {
                    if (failure != null) {
                        LOG.error(
                                "schedule-trigger-failed {} consequence=\"it is asked again in a minute\"",
                                fields,
                                Causes.unwrap(failure));
                    } else if (note.changed()
                            .progress()
                            .next()
                            .filter(now()::isBefore)
                            .isPresent()) {
                        catchesUp = false;
                    }
                    answer.accept(Optional.ofNullable(note));
                }));
    }

    private Instant now() {
        return election.loop().scheduler().now().wallTime();
    }
}
