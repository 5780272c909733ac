package io.mandate.election.internal.jobs.machine;

import io.mandate.election.JobRun;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.internal.jobs.machine.JobState.Beginning;
import io.mandate.election.internal.jobs.machine.JobState.Claiming;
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
        if (state instanceof Running || state instanceof Late || state instanceof Outlasts) {
            return ScheduleHealth.State.RUNNING;
        } else if (state instanceof Timed) {
            return repeated().isPresent() ? ScheduleHealth.State.RUNNING : ScheduleHealth.State.WAITING;
        }
        return state instanceof Held || state instanceof Retired
                ? ScheduleHealth.State.CAMPAIGNING
                : ScheduleHealth.State.ASKING_STORE;
    }

    private String waitsFor() {
        if (state instanceof Yielding yielding) {
            return "the leader of election " + yielding.election() + " to give up the job";
        } else if (state instanceof Waiting waiting) {
            String what = repeated().isPresent() || isForExtra(waiting)
                    ? "the time to run its work again, at "
                    : "the slot at ";
            return own.orElseThrow().control().paused() && !isForExtra(waiting)
                    ? "an operator to resume it"
                    : !waiting.until().isBefore(Times.NO_SLOT)
                            ? "nothing: it has no further slot"
                            : what + waiting.until();
        } else if (state instanceof Held) {
            return "the hand-over of election " + election;
        } else if (state instanceof Running) {
            return "its work to return";
        } else if (state instanceof Late late) {
            return "its run of " + late.slot() + " to return, whose term is over";
        } else if (state instanceof Outlasts outlasts) {
            return "the end of its run of " + outlasts.run().slot() + ", which goes on after its term";
        } else if (state instanceof Planning) {
            return "its trigger to name the next slot";
        }
        return state instanceof Retired ? "the end of its term" : "the store, to " + request();
    }

    private boolean isForExtra(Waiting waiting) {
        return own.orElseThrow().unfinished().extras().stream()
                .anyMatch(extra -> extra.repeat().at().equals(waiting.until()));
    }

    private String request() {
        if (state instanceof Refreshing) {
            return "read whether the job was changed";
        } else if (state instanceof Noting) {
            return "record which slots do not run";
        } else if (state instanceof Beginning || state instanceof Claiming) {
            return "claim the slot at " + ((Runs) state).run().slot();
        } else if (state instanceof RecordingCutOff recording) {
            return "record that the run of " + recording.run().slot() + " was cut off";
        }
        return state instanceof Runs runs
                ? "record that the slot at " + runs.run().slot() + " was run"
                : "read which slot was run last";
    }
}
