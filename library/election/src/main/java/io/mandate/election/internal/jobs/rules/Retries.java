package io.mandate.election.internal.jobs.rules;

import static io.mandate.election.internal.jobs.stored.Times.earlier;
import static io.mandate.election.internal.jobs.stored.Times.later;
import static io.mandate.election.internal.jobs.stored.Times.longer;
import static io.mandate.election.internal.jobs.stored.Times.shorter;

import io.mandate.election.FailedRuns;
import io.mandate.election.JobRun;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.SkippedSlots;
import io.mandate.election.internal.jobs.rules.Attempts.Obstacle;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecord.Progress;
import io.mandate.election.internal.jobs.stored.Repeat;
import io.mandate.election.internal.jobs.stored.Repeat.Tally;
import io.mandate.election.internal.jobs.stored.Unfinished.Extra;
import io.mandate.election.internal.jobs.stored.Unfinished.GivenUp;
import io.mandate.election.spi.retry.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides, when an attempt has ended without success, whether and when its slot runs again. Pure and immutable.
 *
 * <p>A slot's <em>deadline</em> is the first due time of the schedule after the slot's first failure. A job with
 * {@code MissedRuns.CATCH_UP} has its last attempt at the deadline, so it finds whatever has come before. It retries
 * without a limit only while it cannot use its database, because no later slot could commit then either. Any other job
 * must not delay its next slot, so its pauses shrink towards the deadline, and its attempts begin before it.
 *
 * <p>A slot is <em>behind</em> if the two before it were given up, and the one after it is due already. It is retried
 * for only a part of its period, because a job with one piece that always fails would otherwise never catch up.
 *
 * <table>
 *   <caption>The next attempt of a job that retries and catches up</caption>
 *   <tr><th>the attempt</th><th>pause</th><th>retried until</th></tr>
 *   <tr><td>has failed in its own work</td><td>doubles from 1 s, up to 1 min or a 24th of the slot's time</td>
 *   <td>the deadline</td></tr>
 *   <tr><td>has lost its connection</td><td>the same</td><td>the deadline, but at least 3 times</td></tr>
 *   <tr><td>was held up by another database or transaction</td><td>up to 1 min</td>
 *   <td>the slot is a day old, or later slots would be skipped; then as for a lost connection</td></tr>
 *   <tr><td>was cut off</td><td>none for 5 attempts, then doubles from 1 min</td>
 *   <td>the deadline, but at least 5 times, and at most 9 times</td></tr>
 *   <tr><td>could not use its database, or was refused</td><td>up to 1 min</td><td>no limit</td></tr>
 * </table>
 */
final class Retries {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Backoff AFTER_FAILURES = Backoff.between(SECOND, Duration.ofDays(1));
    private static final Backoff IN_OUTAGE = Backoff.between(SECOND, MINUTE);
    private static final Backoff AFTER_CRASHES = Backoff.between(MINUTE, Duration.ofHours(1));

    /** The longest pause is this part of the time from a slot to its deadline, so a daily slot is tried hourly. */
    private static final int PAUSES_PER_SLOT = 24;

    private static final Duration PAUSES_WHILE_BEHIND = Duration.ofSeconds(5);

    private static final int SETBACKS_PAST_DEADLINE = 3;

    /** Limits the wait for another database or transaction, because later slots may not need what this one lacks. */
    private static final Duration HOLD_MAX = Duration.ofDays(1);

    /**
     * How many cut-off attempts of a slot are repeated at once, even past the deadline. It is more than for other
     * setbacks, because one rolling deployment can kill several leaders in turn.
     */
    private static final int CUT_OFFS_PAST_DEADLINE = 5;

    /** Limits the attempts after cut-offs, because the run itself may be what crashes the process. */
    private static final int CUT_OFFS_MAX = 9;

    /**
     * The last attempt for which setbacks are excused. Up to this attempt, a cut-off for a hand-over does not count as
     * a setback, and a newly committed piece or an outage resets the count of setbacks.
     */
    private static final int EXCUSED_ATTEMPTS_MAX = 100;

    private final JobPolicy policy;
    private final boolean catchesUp;

    Retries(JobPolicy policy) {
        this.policy = policy;
        this.catchesUp = policy.missedRuns() == MissedRuns.CATCH_UP;
    }

    /** Returns the attempt after a failed one, by the table of this class; empty if the slot is given up. */
    Optional<Repeat> afterFailure(JobRecord job, JobRun run, Obstacle obstacle, double jitter) {
        Instant end = run.ended().orElseThrow();
        Tally before = tallyOf(job, run);
        Duration brief = jittered(IN_OUTAGE.bound(run.attempt() - 1), jitter);
        if (!catchesUp && (obstacle == Obstacle.OUTAGE || obstacle == Obstacle.HOLD_UP)) {
            return byDeadline(run, end, brief, before.dueBy(following(end)));
        } else if (obstacle == Obstacle.OUTAGE) {
            return unlimited(run, end.plus(brief), excused(before, run));
        } else if (obstacle == Obstacle.HOLD_UP && mayHold(job, run, end.plus(brief))) {
            return unlimited(run, end.plus(brief), before.dueBy(following(end)));
        }
        // A slot that was only held up past its deadline gets a new one for a failure of another kind.
        boolean startsAnew = catchesUp && obstacle != Obstacle.HOLD_UP && before.hasOnlyWaitedPast(end);
        Optional<Instant> behind = deadlineIfBehind(job, run, end);
        Tally due = (startsAnew ? Tally.NONE : before).dueBy(behind.orElse(following(end)));
        if ((obstacle == Obstacle.SETBACK || obstacle == Obstacle.HOLD_UP) && due.setbacks() < SETBACKS_PAST_DEADLINE) {
            Duration pause = jittered(AFTER_FAILURES.bound(due.setbacks()), jitter);
            return catchesUp
                    ? unlimited(run, end.plus(pause), due.plusSetback())
                    : byDeadline(run, end, pause, due.plusSetback());
        }
        Instant deadline = due.deadline().orElseThrow();
        Duration part = Duration.between(run.slot(), deadline).dividedBy(PAUSES_PER_SLOT);
        Duration bound = shorter(AFTER_FAILURES.bound(due.failures()), longer(MINUTE, part));
        return behind.isPresent()
                ? before(deadline, run, end, jittered(bound, jitter), due.plusFailure())
                : byDeadline(run, end, jittered(bound, jitter), due.plusFailure());
    }

    /**
     * Returns when a slot that is behind must make way; empty for any other slot. It has a 24th of its period and the
     * time for some retries, but at most half of the period.
     */
    private Optional<Instant> deadlineIfBehind(JobRecord job, JobRun run, Instant end) {
        Timetable times = new Timetable(policy.schedule(), job.progress());
        Instant next = times.slotAfter(run.slot());
        boolean followsTwoGivenUp = givenUpBefore(job, times, run.slot())
                .flatMap(previous -> givenUpBefore(job, times, previous))
                .isPresent();
        // A slot whose attempts began in time keeps its last one at the deadline.
        boolean wasInTime = tallyOf(job, run).deadline().equals(Optional.of(next));
        if (!catchesUp || !followsTwoGivenUp || next.isAfter(end) || wasInTime || job.isExtra(run)) {
            return Optional.empty();
        }
        Duration period = Duration.between(run.slot(), next);
        Duration retries = Duration.between(run.began(), end).multipliedBy(2).plus(PAUSES_WHILE_BEHIND);
        return Optional.of(
                run.began().plus(shorter(period.dividedBy(PAUSES_PER_SLOT).plus(retries), period.dividedBy(2))));
    }

    /** Returns the slot before the given one, if it was given up. */
    private static Optional<Instant> givenUpBefore(JobRecord job, Timetable times, Instant slot) {
        return job.unfinished().givenUp().stream()
                .filter(lost ->
                        !lost.requested() && times.slotAfter(lost.slot()).equals(slot))
                .map(GivenUp::slot)
                .findFirst();
    }

    /**
     * Whether a slot that was held up may wait for an attempt at {@code next}. Catching up must still keep all later
     * slots when that attempt, and the further attempts of a setback, have failed too. No slot waits for an extra.
     */
    private boolean mayHold(JobRecord job, JobRun run, Instant next) {
        Instant end = run.ended().orElseThrow();
        Instant since = job.unfinished().extraOf(run).map(Extra::asked).orElse(run.slot());
        Instant released = next.plus(AFTER_FAILURES.bound(SETBACKS_PAST_DEADLINE + 1))
                .plus(Duration.between(run.began(), end).multipliedBy(SETBACKS_PAST_DEADLINE + 1));
        Slots slots = new Slots(new Timetable(policy.schedule(), job.progress()));
        return end.isBefore(since.plus(HOLD_MAX))
                && (job.isExtra(run)
                        || slots.between(run.slot(), released, Slots.CATCH_UP_MAX, SkippedSlots.Reason.MISSED)
                                .isEmpty());
    }

    /** Returns the next attempt, which is not given up however late it begins. */
    private static Optional<Repeat> unlimited(JobRun run, Instant at, Tally tally) {
        return Optional.of(new Repeat(run.slot(), run.attempt() + 1, at, Optional.empty(), tally));
    }

    /** Returns the next attempt, with its pause fitted to the tally's deadline; empty if the slot's time is over. */
    private Optional<Repeat> byDeadline(JobRun run, Instant end, Duration pause, Tally tally) {
        Instant deadline = tally.deadline().orElseThrow();
        Duration took = Duration.between(run.began(), end);
        Duration period = Duration.between(deadline, following(deadline));
        if (!triesAtDeadline(run, took, period)) {
            return before(deadline, run, end, pause, tally);
        } else if (!run.began().isBefore(deadline)) {
            return Optional.empty();
        }
        // An attempt across the deadline needs another one after it, and the two would delay the next slot. Waiting
        // for the deadline avoids that, but gains nothing if two attempts do not fit into a period anyway.
        Instant at = end.plus(pause);
        Instant over = took.multipliedBy(2).compareTo(period) < 0 ? at.plus(took) : at;
        return unlimited(run, over.isAfter(deadline) ? later(end, deadline) : at, tally);
    }

    /**
     * Whether a slot has an attempt at its deadline. It has none if the first attempt leaves less than a second of the
     * period, because a job that always fails would fall further behind with each slot. Up to a period of 2 s, that
     * holds for each attempt.
     */
    private boolean triesAtDeadline(JobRun run, Duration took, Duration period) {
        boolean hasHadRoom = run.attempt() > 1 && period.compareTo(SECOND.multipliedBy(2)) > 0;
        return catchesUp
                && (policy.schedule() instanceof Schedule.FixedDelay
                        || hasHadRoom
                        || took.plus(SECOND).compareTo(period) < 0);
    }

    /**
     * Returns the next attempt if it can begin before {@code limit}. The pause is cut to half of the time that is left,
     * but not below a second.
     */
    private static Optional<Repeat> before(Instant limit, JobRun run, Instant end, Duration pause, Tally tally) {
        Instant at = end.plus(
                shorter(pause, longer(SECOND, Duration.between(end, limit).dividedBy(2))));
        return Optional.of(new Repeat(run.slot(), run.attempt() + 1, at, Optional.of(limit), tally))
                .filter(next -> !next.hasLapsed(at));
    }

    /**
     * Plans the repetition of a refused run, which uses up no attempt. The pause grows with the slot's age, up to a
     * minute, because each refusal may end the term, and so cut off the other jobs' runs.
     */
    static Repeat afterRefusal(JobRecord job, JobRun run, Instant now) {
        Instant at = earlier(later(now, now.plus(Duration.between(run.slot(), now))), now.plus(MINUTE));
        return new Repeat(run.slot(), run.attempt(), at, Optional.empty(), tallyOf(job, run));
    }

    /**
     * Returns the attempt after one that was cut off; empty if the slot is given up.
     *
     * @param ended the job's progress once the run is over
     * @param drained whether the run was interrupted for an orderly hand-over
     */
    Optional<Repeat> afterCutOff(JobRecord job, JobRun cut, Progress ended, Instant now, boolean drained) {
        boolean retried = drained && policy.failedRuns() == FailedRuns.RETRY;
        Optional<Instant> until = switch (policy.missedRuns()) {
            case CATCH_UP -> Optional.empty();
            case LATEST ->
                Optional.of(
                        retried || job.isExtra(cut) ? following(now) : new Timetable(policy.schedule(), ended).next());
            case SKIP -> Optional.of(retried ? following(now) : now);
        };
        boolean counts = !drained || cut.attempt() > EXCUSED_ATTEMPTS_MAX;
        Tally tally = counts ? tallyOf(job, cut).plusSetback().dueBy(following(now)) : tallyOf(job, cut);
        Optional<Repeat> next;
        if (counts && tally.setbacks() > CUT_OFFS_PAST_DEADLINE) {
            Duration pause = AFTER_CRASHES.bound(tally.setbacks() - CUT_OFFS_PAST_DEADLINE - 1);
            next = until.isPresent()
                    ? before(earlier(until.get(), tally.deadline().orElseThrow()), cut, now, pause, tally)
                    : byDeadline(cut, now, pause, tally);
        } else {
            next = Optional.of(new Repeat(cut.slot(), cut.attempt() + 1, now, until, tally))
                    .filter(repeat -> !repeat.hasLapsed(now));
        }
        boolean repeats = job.chargedAttempts(cut.slot(), cut.attempt()) < policy.attemptsMax()
                && tally.setbacks() <= CUT_OFFS_MAX;
        return next.filter(repeat -> repeats);
    }

    /** Returns the same attempt again. It has no limit if the slot continues, or had none before. */
    Repeat afterWithdrawal(JobRecord job, JobRun run, Instant now, boolean continues) {
        boolean isUnlimited = catchesUp
                || continues
                || job.repeatOf(run).filter(repeat -> repeat.until().isEmpty()).isPresent();
        Instant late = later(following(now), now.plus(policy.lateTolerance()));
        return new Repeat(
                run.slot(), run.attempt(), now, isUnlimited ? Optional.empty() : Optional.of(late), tallyOf(job, run));
    }

    /** Returns the attempt that continues a run which has stopped between two pieces. It may begin however late. */
    static Repeat afterHandOver(JobRecord job, JobRun run, Instant now) {
        return new Repeat(run.slot(), run.attempt() + 1, now, Optional.empty(), tallyOf(job, run));
    }

    static Tally excused(Tally tally, JobRun run) {
        return run.attempt() > EXCUSED_ATTEMPTS_MAX ? tally : tally.withoutSetbacks();
    }

    /**
     * Returns when the attempt is due. If the wait is longer than any pause that this slot can have, the clock was set
     * back, and the attempt is due now. The attempt at the deadline may wait until the next slot.
     */
    Instant dueAt(Repeat repeat, Instant now) {
        if (repeat.isAtDeadline() && !repeat.at().isAfter(following(now))) {
            return repeat.at();
        }
        Instant latest = later(
                now.plus(AFTER_FAILURES.bound(repeat.tally().failures())),
                now.plus(AFTER_CRASHES.bound(Math.max(0, repeat.tally().setbacks() - CUT_OFFS_PAST_DEADLINE - 1))));
        return repeat.at().isAfter(latest) ? now : repeat.at();
    }

    private static Tally tallyOf(JobRecord job, JobRun run) {
        return job.repeatOf(run).map(Repeat::tally).orElse(Tally.NONE);
    }

    private static Duration jittered(Duration bound, double jitter) {
        return Duration.ofNanos((long) (bound.toNanos() * jitter));
    }

    private Instant following(Instant now) {
        return policy.schedule().next(now, now);
    }
}
