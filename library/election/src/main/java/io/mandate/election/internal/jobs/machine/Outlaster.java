package io.mandate.election.internal.jobs.machine;

import io.mandate.election.JobRun;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.jobs.machine.JobState.Claims;
import io.mandate.election.internal.jobs.machine.JobState.Inheriting;
import io.mandate.election.internal.jobs.machine.JobState.Late;
import io.mandate.election.internal.jobs.machine.JobState.Outlasting;
import io.mandate.election.internal.jobs.machine.JobState.Outlasts;
import io.mandate.election.internal.jobs.machine.JobState.RecordingCutOff;
import io.mandate.election.internal.jobs.machine.JobState.RecordingEnd;
import io.mandate.election.internal.jobs.machine.JobState.RecordingLate;
import io.mandate.election.internal.jobs.machine.JobState.Running;
import io.mandate.election.internal.jobs.machine.JobState.Watching;
import io.mandate.election.internal.jobs.rules.JobRules;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.rules.LastingRuns;
import io.mandate.election.internal.jobs.stored.JobRecord;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The transitions of a job whose run goes on after its term (invariant J10). Each method returns the next state, or
 * empty if the run is settled, and the job starts over as a leader or a follower.
 *
 * <p>While the work runs, the candidate polls the job's records. If the candidate leads again and nobody has counted
 * the run, the new term takes the job with the run in progress. If another candidate has begun a run, the work is
 * interrupted. The run's end is written as an operator writes, without a term.
 */
record Outlaster(String name, Records records, JobRules rules, Step step) {
    private static final Duration POLL = Duration.ofSeconds(2);

    /** Handles the beginning or the end of a term; empty if the state has no run. */
    Optional<JobState> termChanged(JobState state) {
        return switch (state) {
            case RecordingLate(JobRun run, boolean hasBegun) -> Optional.of(record(run, hasBegun));
            case Outlasts outlasts -> Optional.of(watch(outlasts.run()));
            case Running running -> {
                step.add(new JobsEffect.Interrupt(name, true));
                yield Optional.of(rest(running.run()));
            }
            case Claims claims -> Optional.of(record(claims.run(), false));
            case RecordingCutOff cut -> Optional.of(record(cut.run(), cut.hasBegun()));
            case RecordingEnd end -> Optional.of(record(end.run(), true));
            default -> Optional.empty();
        };
    }

    JobState watch(JobRun run) {
        records.readBoth();
        return new Watching(run);
    }

    private JobState rest(JobRun run) {
        return new Outlasting(run, step.after(POLL));
    }

    /**
     * @param held the last term in which the candidate has held the job
     * @param term the candidate's present term; null if it has none
     */
    Optional<JobState> answered(Outlasts state, Records.Answer answer, JobTerm held, @Nullable JobTerm term) {
        LastingRuns runs = new LastingRuns(rules.attempts(), held.token());
        JobRecord job = records.job().orElse(null);
        JobRun run = state.run();
        if (state instanceof RecordingLate late) {
            return job == null ? Optional.empty() : recorded(runs, late, job, answer.written());
        } else if (answer.written()) {
            return Optional.of(new Running(run.slot(), run, false));
        } else if (job == null) {
            return Optional.of(rest(run));
        } else if (runs.isReplaced(job, run)) {
            step.add(new JobsEffect.Replaced(name, job.holder().token()));
            return Optional.of(new Late(run.slot(), true));
        } else if (term == null || !LastingRuns.isOpen(job, run) || job.holder().token() > term.token()) {
            return Optional.of(rest(run));
        }
        records.write(job.heldBy(step.election, term.token()));
        return Optional.of(new Inheriting(run));
    }

    JobState returned(JobsEvent.Returned work) {
        if (work.thrown() instanceof TermEndedException ended && ended.reason().orElse(null) == TermEnd.SUPERSEDED) {
            records.report(log -> log.returnedUncounted(work.run(), "another leader has taken over"));
        } else if (work.run().result() != JobRun.Result.CUT_OFF) {
            records.report(log -> log.returned(work.run(), work.thrown()));
        } else if (work.hasBegun()) {
            records.report(log -> log.returnedUncounted(work.run(), "its term is over"));
        }
        return record(work.run(), work.hasBegun());
    }

    private JobState record(JobRun run, boolean hasBegun) {
        records.readJob();
        return new RecordingLate(run, hasBegun);
    }

    private Optional<JobState> recorded(LastingRuns runs, RecordingLate state, JobRecord job, boolean isWritten) {
        if (isWritten) {
            step.add(new JobsEffect.TouchListing(name));
            return Optional.empty();
        }
        JobStep.Note note =
                runs.ended(job, state.run(), state.hasBegun(), step.now().wallTime());
        if (note.changed().equals(job)) {
            return Optional.empty();
        }
        records.report(log -> log.noted(note));
        records.write(note.changed());
        return Optional.of(state);
    }
}
