package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.jobs.stored.Control;
import io.mandate.election.internal.jobs.stored.Control.Retry;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.Repeat;
import io.mandate.election.internal.jobs.stored.Repeat.Tally;
import io.mandate.election.internal.jobs.stored.Unfinished.Extra;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides when to run the extra slots, which are those that operators have asked for: a requested run, or the retry of
 * an unfinished slot. Their attempts follow the rules of all slots ({@link Attempts}). Pure and immutable.
 */
record Extras(Attempts attempts) {
    /** Returns the next step for the job's extra slots; empty if none is pending. */
    Optional<JobStep> step(JobRecord job, Instant now) {
        Control control = job.control();
        if (!control.retries().isEmpty()) {
            Retry retry = control.retries().get(0);
            return Optional.of(JobStep.Note.of(retried(job.with(control.withoutFirstRetry()), retry, now)));
        } else if (control.requested().isPresent()) {
            return Optional.of(requested(job, control.requested().get(), now));
        }
        return unpaused(job)
                .min(Comparator.comparing(extra -> attempts.dueAt(extra.repeat(), now)))
                .map(extra -> attempts.step(job, extra.repeat(), extra.requested(), now));
    }

    /**
     * Handles a request to run now. If an earlier request is still open, its slot is resumed, because a new slot would
     * repeat the finished pieces.
     */
    private static JobStep requested(JobRecord job, Instant asked, Instant now) {
        return job.unfinished().extras().stream()
                .filter(extra -> extra.requested() && !job.control().isRequestShared())
                .findFirst()
                .<JobStep>map(open -> JobStep.Note.of(retried(
                        job.with(job.control().withoutRequest()),
                        new Retry(open.repeat().slot(), asked),
                        now)))
                .orElse(new JobStep.Begin(asked, attemptsOf(job, asked) + 1, true));
    }

    /** A request that has {@linkplain Steering#joined joined} a run has a slot with earlier attempts. */
    private static int attemptsOf(JobRecord job, Instant slot) {
        return job.totals()
                .last()
                .filter(run -> run.requested() && run.slot().equals(slot))
                .map(JobRun::attempt)
                .orElse(0);
    }

    /**
     * Plans the retry of a slot, with a new deadline. A slot that has succeeded since the operator asked stays as it
     * is.
     */
    private static JobRecord retried(JobRecord job, Retry retry, Instant now) {
        UnfinishedSlots.Slot slot = job.unfinishedSlots().slots().stream()
                .filter(each -> each.slot().equals(retry.slot()))
                .findFirst()
                .orElse(null);
        if (slot == null) {
            return job;
        }
        Optional<Repeat> other = job.progress()
                .repeat()
                .filter(repeat -> slot.requested() || !repeat.slot().equals(slot.slot()));
        Repeat next = new Repeat(slot.slot(), slot.attempts() + 1, now, Optional.empty(), Tally.NONE);
        return job.with(job.progress().withRepeat(other))
                .with(job.unfinished().with(new Extra(slot.requested(), retry.asked(), next)));
    }

    /** Returns the times at which the job's extra slots are due. */
    Stream<Instant> dueTimes(JobRecord job, Instant now) {
        return Stream.of(
                        job.control().requested().stream(),
                        job.control().retries().stream().map(Retry::asked),
                        unpaused(job).map(extra -> attempts.dueAt(extra.repeat(), now)))
                .flatMap(times -> times);
    }

    private static Stream<Extra> unpaused(JobRecord job) {
        return job.unfinished().extras().stream().filter(extra -> !job.control().isPausedAfter(extra.asked()));
    }
}
