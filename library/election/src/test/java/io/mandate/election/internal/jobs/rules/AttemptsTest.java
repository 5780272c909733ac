package io.mandate.election.internal.jobs.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.FailedRuns;
import io.mandate.election.JobRun;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.internal.jobs.rules.Attempts.Obstacle;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.jobs.stored.Repeat;
import io.mandate.election.internal.jobs.stored.Times;
import io.mandate.election.internal.shared.JobForm;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The attempts of a job whose runs all fail, with the longest pauses. Its first slot is {@link #SLOT}. */
@Timeout(60)
class AttemptsTest {
    private static final Instant SLOT = Instant.parse("2026-03-01T00:00:00Z");
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final List<JobRun> runs = new ArrayList<>();
    private JobRules rules = rules(DAY, MissedRuns.CATCH_UP);
    private JobRecord job = created();
    private Instant now = SLOT;
    private Duration took = Duration.ZERO;
    private Function<JobRun, Obstacle> obstacle = run -> Obstacle.NONE;
    private boolean crashes;

    private static JobRules rules(Duration period, MissedRuns missed) {
        return new JobRules(new JobPolicy(
                Schedule.fixedRate(period),
                missed,
                FailedRuns.RETRY,
                MINUTE,
                MINUTE,
                Integer.MAX_VALUE,
                false,
                DAY,
                Optional.empty(),
                JobForm.UNKNOWN));
    }

    private JobRecord created() {
        return rules.current(Optional.empty(), Optional.empty(), SLOT.minusMillis(1), SLOT);
    }

    private void every(Duration period, MissedRuns missed) {
        rules = rules(period, missed);
        job = created();
    }

    private void leadFor(Duration time) {
        Instant end = now.plus(time);
        while (now.isBefore(end)) {
            JobStep step = rules.step(job, now);
            if (step instanceof JobStep.Rest rest) {
                now = Times.earlier(rest.until(), end);
            } else if (step instanceof JobStep.Note note) {
                job = note.changed();
            } else {
                fail(JobRuns.running((JobStep.Begin) step, "here", now));
            }
        }
        assertThat(JobRecordText.read(JobRecordText.write(job))).isEqualTo(job);
    }

    private void fail(JobRun run) {
        runs.add(run);
        now = now.plus(took);
        job = JobRules.begun(job, run);
        if (!crashes) {
            JobRun failed = JobRuns.ended(run, Optional.of(now), JobRun.Result.FAILED, "");
            job = rules.attempts().returned(job, failed, obstacle.apply(run), 1).changed();
        }
    }

    /** Returns how long after the slot each of its attempts began. */
    private List<Duration> attemptsOf(Instant slot) {
        return runs.stream()
                .filter(run -> run.slot().equals(slot))
                .map(run -> Duration.between(slot, run.began()))
                .toList();
    }

    private Duration lag() {
        JobRun last = runs.getLast();
        return Duration.between(last.slot(), last.began());
    }

    @Test
    void aDailySlotIsTriedHourlyAndALastTimeAtItsDeadline() {
        leadFor(DAY.plus(SECOND));

        List<Duration> attempts = attemptsOf(SLOT);
        assertThat(attempts).hasSize(36).endsWith(DAY);
        assertThat(attempts.get(34).minus(attempts.get(33))).isEqualTo(HOUR);
        assertThat(attemptsOf(SLOT.plus(DAY))).containsExactly(Duration.ZERO);
        assertThat(job.unfinished().givenUpCount()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "OUTAGE", "HOLD_UP", "SETBACK"})
    void aJobThatDoesNotCatchUpTriesUntilTheLastSecondAndDelaysNoSlot(Obstacle met) {
        every(HOUR, MissedRuns.SKIP);
        obstacle = run -> met;
        leadFor(HOUR.plus(SECOND));

        assertThat(attemptsOf(SLOT)).last().matches(at -> at.toSeconds() == 3_599);
        assertThat(attemptsOf(SLOT.plus(HOUR))).startsWith(Duration.ZERO);
    }

    @Test
    void theLastAttemptIsMadeHoweverLateALeaderComes() {
        leadFor(HOUR);
        now = SLOT.plus(DAY.multipliedBy(3));
        leadFor(SECOND);

        assertThat(attemptsOf(SLOT)).endsWith(DAY.multipliedBy(3));
        assertThat(job.unfinished().givenUpCount()).isOne();
    }

    @Test
    void anAttemptWaitsForTheDeadlineInsteadOfRunningAcrossIt() {
        every(HOUR, MissedRuns.CATCH_UP);
        took = Duration.ofMinutes(25);
        leadFor(HOUR.multipliedBy(2));

        assertThat(attemptsOf(SLOT)).containsExactly(Duration.ZERO, took.plus(SECOND), HOUR);
    }

    @Test
    void aSlowAttemptThatBeganBeforeTheDeadlineIsNotTheLast() {
        every(HOUR, MissedRuns.CATCH_UP);
        took = Duration.ofMinutes(40);
        leadFor(HOUR.multipliedBy(2));

        assertThat(attemptsOf(SLOT))
                .containsExactly(
                        Duration.ZERO, took.plus(SECOND), took.multipliedBy(2).plus(SECOND));
    }

    @ParameterizedTest
    @CsvSource({"100, 60", "1000, 700", "2000, 10", "10000, 4000", "10000, 9500", "60000, 25000"})
    void aJobThatAlwaysFailsDoesNotFallBehind(long periodMillis, long tookMillis) {
        Duration period = Duration.ofMillis(periodMillis);
        every(period, MissedRuns.CATCH_UP);
        took = Duration.ofMillis(tookMillis);
        leadFor(period.multipliedBy(50));

        assertThat(lag()).isLessThanOrEqualTo(period);
    }

    @Test
    void aClockThatWasSetBackDoesNotProlongTheWaitForTheDeadline() {
        leadFor(DAY.minus(SECOND));
        Repeat last = job.progress().repeat().orElseThrow();
        Instant back = SLOT.minus(DAY);

        assertThat(rules.attempts().dueAt(last, now)).isEqualTo(SLOT.plus(DAY));
        assertThat(rules.attempts().dueAt(last, back)).isEqualTo(back);
    }

    @Test
    void aNewScheduleBringsTheLastAttemptForwardToItsFirstSlot() {
        leadFor(HOUR.multipliedBy(5).plus(SECOND));
        rules = rules(MINUTE, MissedRuns.CATCH_UP);
        job = rules.taken(job, "shop", 2, now);
        leadFor(MINUTE);

        assertThat(attemptsOf(SLOT)).endsWith(HOUR.multipliedBy(5).plus(MINUTE));
        assertThat(job.unfinished().givenUpCount()).isOne();
    }

    @Test
    void aPauseAfterCrashesEndsAtTheDeadline() {
        every(MINUTE.multipliedBy(2), MissedRuns.CATCH_UP);
        crashes = true;
        leadFor(MINUTE.multipliedBy(3));

        assertThat(attemptsOf(SLOT)).hasSize(8).endsWith(MINUTE, MINUTE.multipliedBy(2));
    }

    @ParameterizedTest
    @CsvSource({"1", "24"})
    void aSlotIsHeldForADayAndTheLagDoesNotGrow(int hours) {
        every(Duration.ofHours(hours), MissedRuns.CATCH_UP);
        obstacle = run -> Obstacle.HOLD_UP;
        leadFor(DAY);
        assertThat(job.unfinished().givenUpCount()).isZero();
        leadFor(MINUTE.multipliedBy(2));
        assertThat(job.unfinished().givenUpCount()).isOne();
        leadFor(DAY.multipliedBy(3));

        assertThat(job.unfinished().givenUpCount()).isEqualTo(1 + 72 / hours);
    }

    @ParameterizedTest
    @CsvSource({"100, 0", "1000, 30", "10000, 30"})
    void holdingASlotSkipsNoLaterOne(long periodMillis, long tookSeconds) {
        Duration period = Duration.ofMillis(periodMillis);
        every(period, MissedRuns.CATCH_UP);
        took = Duration.ofSeconds(tookSeconds);
        obstacle = run -> Obstacle.HOLD_UP;
        while (attemptsOf(SLOT).size() == runs.size()) {
            leadFor(period.multipliedBy(10));
        }

        assertThat(attemptsOf(SLOT)).last().matches(at -> at.compareTo(period.multipliedBy(400)) > 0);
        assertThat(job.totals().skips()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "4, 55", "60, 55", "3600, 10", "3600, 55", "86400, 0"})
    void aJobWhoseSlotsAllFailCatchesUpAfterADowntime(long periodSeconds, int tookPercent) {
        Duration period = Duration.ofSeconds(periodSeconds);
        every(period, MissedRuns.CATCH_UP);
        took = period.multipliedBy(tookPercent).dividedBy(100);
        now = SLOT.plus(period.multipliedBy(5));
        leadFor(period.multipliedBy(30));

        assertThat(attemptsOf(SLOT)).last().matches(at -> at.compareTo(period.multipliedBy(6)) >= 0);
        assertThat(lag()).isLessThan(period.multipliedBy(2));
        assertThat(job.totals().skips()).isZero();
    }

    @Test
    void aDailySlotThatIsBehindIsRetriedForAnHour() {
        now = SLOT.plus(DAY.multipliedBy(3)).plus(HOUR);
        leadFor(DAY.multipliedBy(3));

        List<Duration> attempts = attemptsOf(SLOT.plus(DAY.multipliedBy(2)));
        assertThat(attempts.getLast().minus(attempts.get(0))).isBetween(HOUR, HOUR.plus(MINUTE));
        assertThat(attemptsOf(SLOT.plus(DAY))).endsWith(DAY.multipliedBy(4));
        assertThat(attemptsOf(SLOT.plus(DAY.multipliedBy(5)))).endsWith(DAY);
    }

    @ParameterizedTest
    @CsvSource({"10, 500", "3600, 600000"})
    void aSlotThatIsBehindGetsARetryThatFitsIntoHalfOfItsPeriod(long periodSeconds, long tookMillis) {
        Duration period = Duration.ofSeconds(periodSeconds);
        every(period, MissedRuns.CATCH_UP);
        took = Duration.ofMillis(tookMillis);
        now = SLOT.plus(period.multipliedBy(5));
        leadFor(period.multipliedBy(5));

        assertThat(attemptsOf(SLOT.plus(period.multipliedBy(2)))).hasSizeBetween(2, 4);
    }

    @Test
    void anOldSlotThatIsHeldUpHasTheAttemptsOfASetback() {
        every(HOUR, MissedRuns.CATCH_UP);
        obstacle = run -> Obstacle.HOLD_UP;
        now = SLOT.plus(DAY.multipliedBy(2)).minus(SECOND);
        leadFor(MINUTE);

        assertThat(attemptsOf(SLOT)).hasSize(4);
    }

    @Test
    void aSlotThatWasHeldPastItsDeadlineGetsANewOneWhenItsWorkFails() {
        every(HOUR, MissedRuns.CATCH_UP);
        obstacle = run -> run.began().isBefore(SLOT.plus(MINUTE.multipliedBy(90))) ? Obstacle.HOLD_UP : Obstacle.NONE;
        leadFor(HOUR.multipliedBy(3));

        assertThat(attemptsOf(SLOT)).endsWith(HOUR.multipliedBy(2));
    }
}
