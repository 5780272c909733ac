package io.mandate.election.internal.jobs.machine;

import io.mandate.election.JobRun;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.internal.jobs.machine.JobState.Claims;
import io.mandate.election.internal.jobs.machine.JobState.Held;
import io.mandate.election.internal.jobs.machine.JobState.Late;
import io.mandate.election.internal.jobs.machine.JobState.Noting;
import io.mandate.election.internal.jobs.machine.JobState.Outlasts;
import io.mandate.election.internal.jobs.machine.JobState.Planning;
import io.mandate.election.internal.jobs.machine.JobState.RecordingCutOff;
import io.mandate.election.internal.jobs.machine.JobState.Refreshing;
import io.mandate.election.internal.jobs.machine.JobState.Retired;
import io.mandate.election.internal.jobs.machine.JobState.Running;
import io.mandate.election.internal.jobs.machine.JobState.Runs;
import io.mandate.election.internal.jobs.machine.JobState.Timed;
import io.mandate.election.internal.jobs.machine.JobState.Waiting;
import io.mandate.election.internal.jobs.machine.JobState.Yielding;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.Repeat;
import io.mandate.election.internal.jobs.stored.Times;
import io.mandate.election.internal.time.Moment;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link JobHealth} of a job from its state while its candidate leads, including the text that says what
 * the job waits for.
 *
 * @param own the job's stored record, if the current term owns it
 */
record LeaderHealth(JobState state, Optional<JobRecord> own, String election) {
    /**
     * Returns the job's health.
     *
     * @param retryAt when the state's failed request is retried; null if it has not failed
     */
    JobHealth with(@Nullable Moment retryAt) {
        Optional<Instant> slot = own.flatMap(job -> job.progress().running())
                .map(JobRun::slot)
                .or(this::repeated)
                .or(() -> own.flatMap(job -> job.progress().next()).filter(Times.NO_SLOT::isAfter));
        return retryAt == null
                ? new JobHealth(kind(), waitsFor(), slot, false)
                : new JobHealth(kind(), "the store, which it asks again at " + retryAt.wallTime(), slot, true);
    }

    private Optional<Instant> repeated() {
        return own.flatMap(job -> job.progress().repeat()).map(Repeat::slot);
    }

    private ScheduleHealth.State kind() {
        return switch (state) {
            case Running _, Late _, Outlasts _ -> ScheduleHealth.State.RUNNING;
            case Timed _ -> repeated().isPresent() ? ScheduleHealth.State.RUNNING : ScheduleHealth.State.WAITING;
            case Held _, Retired _ -> ScheduleHealth.State.CAMPAIGNING;
            default -> ScheduleHealth.State.ASKING_STORE;
        };
    }

    private String waitsFor() {
        return switch (state) {
            case Yielding yielding -> "the leader of election " + yielding.election() + " to give up the job";
            case Waiting waiting -> waitsFor(waiting);
            case Held _ -> "the hand-over of election " + election;
            case Running _ -> "its work to return";
            case Late late -> "its run of " + late.slot() + " to return, whose term is over";
            case Outlasts outlasts ->
                "the end of its run of " + outlasts.run().slot() + ", which goes on after its term";
            case Planning _ -> "its trigger to name the next slot";
            case Retired _ -> "the end of its term";
            case Refreshing _ -> "the store, to read whether the job was changed";
            case Noting _ -> "the store, to record which slots do not run";
            case Claims claims ->
                "the store, to claim the slot at " + claims.run().slot();
            case RecordingCutOff cut ->
                "the store, to record that the run of " + cut.run().slot() + " was aborted";
            case Runs runs ->
                "the store, to record that the slot at " + runs.run().slot() + " was run";
            default -> "the store, to read which slot was run last";
        };
    }

    private String waitsFor(Waiting waiting) {
        boolean isForExtra = isForExtra(waiting);
        if (own.orElseThrow().control().paused() && !isForExtra) {
            return "an operator to resume it";
        } else if (!waiting.until().isBefore(Times.NO_SLOT)) {
            return "nothing: it has no further slot";
        }
        return (repeated().isPresent() || isForExtra ? "the time to run its work again, at " : "the slot at ")
                + waiting.until();
    }

    private boolean isForExtra(Waiting waiting) {
        return own.orElseThrow().unfinished().extras().stream()
                .anyMatch(extra -> extra.repeat().at().equals(waiting.until()));
    }
}
