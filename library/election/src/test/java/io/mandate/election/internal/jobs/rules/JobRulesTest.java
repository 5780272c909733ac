package io.mandate.election.internal.jobs.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.FailedRuns;
import io.mandate.election.JobRun;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.SkippedSlots;
import io.mandate.election.SkippedSlots.Reason;
import io.mandate.election.internal.Proxies;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.shared.JobForm;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.trigger.JobTrigger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class JobRulesTest {
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Schedule HOURLY = Schedule.fixedRate(Duration.ofHours(1));
    private static final Schedule SECONDLY = Schedule.fixedRate(Duration.ofSeconds(1));

    private final List<Instant> ran = new ArrayList<>();
    private final List<SkippedSlots> skipped = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // Each test begins with found().
    private JobRules rules;

    @SuppressWarnings("NullAway.Init")
    private JobRecord job;

    private static JobPolicy policy(Schedule schedule, MissedRuns missed) {
        return policy(schedule, missed, Optional.empty());
    }

    private static JobPolicy policy(Schedule schedule, MissedRuns missed, Optional<JobTrigger> trigger) {
        return new JobPolicy(
                schedule,
                missed,
                FailedRuns.NEXT_SLOT,
                MINUTE,
                MINUTE,
                2,
                false,
                Duration.ofDays(7),
                trigger,
                JobForm.UNKNOWN);
    }

    /** As a leader that finds only a slot record. */
    private void found(Schedule schedule, MissedRuns missed, Instant slot, boolean finished, Instant now) {
        rules = new JobRules(policy(schedule, missed));
        SlotRecord last = new SlotRecord(slot, 1, Optional.of(slot).filter(any -> finished));
        job = rules.current(Optional.empty(), Optional.of(last), now, now);
        ran.clear();
        skipped.clear();
    }

    /** Takes all steps of this moment, and returns when the next one is due. */
    private Instant lead(Instant now) {
        while (true) {
            JobStep step = rules.step(job, now);
            if (step instanceof JobStep.Rest rest) {
                return rest.until();
            } else if (step instanceof JobStep.Note note) {
                note.skipped().ifPresent(skipped::add);
                job = note.changed();
            } else {
                run((JobStep.Begin) step, now, now);
            }
            assertThat(JobRecordText.read(JobRecordText.write(job))).isEqualTo(job);
        }
    }

    private void run(JobStep.Begin begin, Instant from, Instant to) {
        ran.add(begin.slot());
        JobRun run = JobRuns.running(begin, "here", from);
        job = rules.attempts()
                .returned(
                        JobRules.begun(job, run),
                        JobRuns.ended(run, Optional.of(to), JobRun.Result.SUCCEEDED, ""),
                        Attempts.Obstacle.NONE,
                        1)
                .changed();
    }

    /** Leaders take turns at random, and each has one of the schedules. */
    @ParameterizedTest
    @CsvSource({
        "0 3 * * *, UTC, 0 4 * * *, UTC",
        "0 1 * * *, UTC, 0 23 * * *, UTC",
        "0 3 * * *, Europe/Berlin, 0 3 * * *, America/New_York",
        "0 3 * * *, Asia/Tokyo, 0 3 * * *, America/Los_Angeles"
    })
    void eachDateHasOneSlotWhileTheTimeOfDayOrTheZoneChanges(
            String one, ZoneId itsZone, String other, ZoneId otherZone) {
        List<Schedule> both = List.of(Schedule.cron(one, itsZone), Schedule.cron(other, otherZone));
        Random random = new Random(7);
        Instant start = both.getFirst().next(NOON, NOON);
        found(both.getFirst(), MissedRuns.CATCH_UP, start, true, start);
        job = rules.taken(job, "shop", 1, start);
        Instant end = start.plus(Duration.ofDays(200));
        for (Instant now = start; now.isBefore(end); now = now.plus(Duration.ofMinutes(10))) {
            lead(now);
            if (random.nextInt(30) == 0) {
                rules = new JobRules(policy(both.get(random.nextInt(2)), MissedRuns.CATCH_UP));
                job = rules.taken(job, "shop", job.holder().token() + 1, now);
            }
        }

        List<LocalDate> dates = ran.stream()
                .map(slot -> LocalDate.ofInstant(
                        slot, both.getFirst().next(slot.minusSeconds(1), slot).equals(slot) ? itsZone : otherZone))
                .toList();
        assertThat(dates)
                .hasSizeGreaterThan(197)
                .isEqualTo(
                        dates.getFirst().datesUntil(dates.getLast().plusDays(1)).toList());
        assertThat(skipped).isEmpty();
    }

    private static JobRules byTrigger(String description) {
        JobTrigger trigger = Proxies.of(JobTrigger.class, (method, arguments) -> description);
        return new JobRules(policy(FrameworkJobs.schedule(trigger), MissedRuns.SKIP, Optional.of(trigger)));
    }

    @Test
    void aFrameworksCronKeepsOneSlotForEachDateAcrossZonesAndTakesAnotherTimeAtOnce() {
        found(Schedule.cron("0 0 11 * * *", ZoneId.of("UTC")), MissedRuns.CATCH_UP, hours(-25), true, NOON);
        job = rules.taken(job, "shop", 1, NOON);
        lead(NOON);
        job = rules.withNext(job);
        Function<String, Optional<Instant>> next =
                text -> byTrigger(text).taken(job, "shop", 2, NOON).progress().next();

        assertThat(next.apply("cron 0 0 11 * * * -03:00")).contains(hours(26));
        assertThat(next.apply("cron 0 0 14 * * * UTC")).isEmpty();
    }

    private static Instant hours(int hours) {
        return NOON.plus(Duration.ofHours(hours));
    }

    @Test
    void eachPolicyRunsOrCountsEveryMissedSlot() {
        Instant now = NOON.plusSeconds(61);
        found(HOURLY, MissedRuns.CATCH_UP, hours(-3), true, now);
        assertThat(lead(now)).isEqualTo(hours(1));
        assertThat(ran).containsExactly(hours(-2), hours(-1), NOON);
        assertThat(skipped).isEmpty();

        found(HOURLY, MissedRuns.LATEST, hours(-3), true, now);
        assertThat(lead(now)).isEqualTo(hours(1));
        assertThat(ran).containsExactly(NOON);
        assertThat(skipped).containsExactly(new SkippedSlots(hours(-2), hours(-1), 2, Reason.MISSED));

        found(HOURLY, MissedRuns.SKIP, hours(-3), true, now);
        assertThat(lead(now)).isEqualTo(hours(1));
        assertThat(ran).isEmpty();
        assertThat(skipped).containsExactly(new SkippedSlots(hours(-2), NOON, 3, Reason.MISSED));
        assertThat(job.totals().skips()).isEqualTo(3);
    }

    @Test
    void allSlotsWithinTheLateToleranceRun() {
        found(SECONDLY, MissedRuns.SKIP, NOON.minusSeconds(100), true, NOON);
        lead(NOON);
        assertThat(ran).hasSize(61).startsWith(NOON.minus(MINUTE)).endsWith(NOON);
        assertThat(job.totals().skips()).isEqualTo(39);
    }

    @Test
    void slotsThatPassDuringARunLongerThanThePeriodAreSkipped() {
        found(SECONDLY, MissedRuns.SKIP, NOON.minusSeconds(1), true, NOON);
        run((JobStep.Begin) rules.step(job, NOON), NOON, NOON.plusMillis(3_500));
        assertThat(lead(NOON.plusMillis(3_500))).isEqualTo(NOON.plusSeconds(4));
        assertThat(skipped)
                .containsExactly(new SkippedSlots(NOON.plusSeconds(1), NOON.plusSeconds(3), 3, Reason.OVERRUN));
    }

    /** A clock that starts in 1970 leaves such a record. Stepping through all slots would block the renewals. */
    @Test
    void twoBillionSlotsAreCountedWithoutSteppingThroughThem() {
        found(SECONDLY, MissedRuns.CATCH_UP, Instant.EPOCH, true, NOON);
        lead(NOON);
        assertThat(ran).hasSize(Slots.CATCH_UP_MAX).isSorted().endsWith(NOON);
        assertThat(job.totals().skips() + ran.size()).isEqualTo(NOON.getEpochSecond());
    }

    @Test
    void aScheduleWithGapsOfMonthsCatchesUp() {
        Instant now = Instant.parse("2026-11-01T00:00:00Z");
        Instant last = Instant.parse("1970-02-01T00:00:00Z");
        found(Schedule.cron("* * * feb *", ZoneId.of("UTC")), MissedRuns.CATCH_UP, last, true, now);
        lead(now);
        assertThat(ran).hasSize(Slots.CATCH_UP_MAX).isSorted().endsWith(Instant.parse("2026-02-28T23:59:00Z"));
    }

    @ParameterizedTest
    @EnumSource(MissedRuns.class)
    void anOverdueRunOfAFixedDelayRunsOnce(MissedRuns missed) {
        found(Schedule.fixedDelay(MINUTE), missed, hours(-5), true, NOON);
        assertThat(lead(NOON)).isEqualTo(NOON.plus(MINUTE));
        assertThat(ran).containsExactly(hours(-5).plus(MINUTE));
    }

    @Test
    void aSlotRunByALeaderWhoseClockIsAheadIsNotRunAgain() {
        found(HOURLY, MissedRuns.CATCH_UP, NOON, true, NOON.minusSeconds(600));
        assertThat(lead(NOON.minusSeconds(600))).isEqualTo(hours(1));
        found(SECONDLY, MissedRuns.CATCH_UP, NOON.plus(MINUTE), true, NOON);
        assertThat(lead(NOON)).isEqualTo(NOON.plusSeconds(61));
    }

    @Test
    void aStoredSlotThatNoClockCanHaveShownIsIgnored() {
        for (Instant stored : List.of(NOON.plusSeconds(62), Instant.MAX, Instant.MIN)) {
            found(SECONDLY, MissedRuns.CATCH_UP, stored, false, NOON);
            assertThat(lead(NOON)).isEqualTo(NOON.plusSeconds(1));
            assertThat(ran).isEmpty();
        }
    }

    @Test
    void aClockThatIsSetBackSilencesTheJobForNoLongerThanTheTolerance() {
        found(SECONDLY, MissedRuns.CATCH_UP, NOON, true, NOON);
        assertThat(lead(hours(-1))).isEqualTo(hours(-1).plusSeconds(1));
        found(Schedule.fixedDelay(MINUTE), MissedRuns.SKIP, NOON.minus(MINUTE), true, NOON);
        run((JobStep.Begin) rules.step(job, NOON), NOON, hours(24));
        assertThat(lead(NOON)).isEqualTo(NOON.plus(MINUTE));
    }

    @Test
    void aRunThatWasCutOffIsRepeatedOrCountedAsSkipped() {
        found(HOURLY, MissedRuns.SKIP, NOON, false, NOON);
        lead(NOON);
        assertThat(skipped).containsExactly(new SkippedSlots(NOON, NOON, 1, Reason.CUT_OFF));

        found(HOURLY, MissedRuns.LATEST, NOON, false, NOON);
        lead(NOON);
        assertThat(ran).containsExactly(NOON);

        found(HOURLY, MissedRuns.LATEST, NOON, false, hours(1));
        lead(hours(1));
        assertThat(ran).containsExactly(hours(1));
        assertThat(skipped).containsExactly(new SkippedSlots(NOON, NOON, 1, Reason.CUT_OFF));
    }

    @Test
    void aSlotThatKillsItsLeaderIsGivenUpAtTheBound() {
        found(HOURLY, MissedRuns.CATCH_UP, NOON, false, NOON);
        job = ((JobStep.Note) rules.step(job, NOON)).changed();
        JobStep.Begin second = (JobStep.Begin) rules.step(job, NOON);
        assertThat(second).isEqualTo(new JobStep.Begin(NOON, 2, false));
        job = JobRules.begun(job, JobRuns.running(second, "dies", NOON));

        assertThat(lead(NOON)).isEqualTo(hours(1));
        assertThat(ran).isEmpty();
        assertThat(job.totals().failures()).isEqualTo(2);
        assertThat(job.totals().skips()).isEqualTo(1);
    }

    @Test
    void aSlotWhoseLeaderDiedBeforeItsClaimStillRuns() {
        found(HOURLY, MissedRuns.SKIP, hours(-1), true, NOON);
        JobRecord begun = JobRules.begun(job, JobRuns.running(new JobStep.Begin(NOON, 1, false), "dies", NOON));
        SlotRecord before = new SlotRecord(hours(-1), 1, Optional.of(hours(-1)));
        job = rules.current(Optional.of(begun), Optional.of(before), NOON, NOON);
        lead(NOON);
        assertThat(ran).containsExactly(NOON);
        assertThat(job.totals().failures()).isZero();
    }

    @Test
    void aFailureOfAnyTextFitsIntoTheRecordAndLaterFieldsAreSkipped() {
        found(HOURLY, MissedRuns.SKIP, hours(-1), true, NOON);
        JobRun run = JobRuns.running(new JobStep.Begin(NOON, 1, false), "here", NOON);
        JobRun failed = JobRuns.ended(run, Optional.of(NOON), JobRun.Result.FAILED, "a\tb\nc\ud800" + "😀".repeat(900));
        job = rules.attempts()
                .returned(JobRules.begun(job, run), failed, Attempts.Obstacle.NONE, 1)
                .changed();
        String text = JobRecordText.write(job);
        assertThat(StandardCharsets.UTF_8.newEncoder().canEncode(text)).isTrue();
        assertThat(text).hasSizeLessThan(1_000);
        assertThat(JobRecordText.read(text + "\tfield\nline\t1")).isEqualTo(job);
    }

    @Test
    void aForeignRecordNamesTheRemedy() {
        for (String text : List.of(
                "", "x", "mandate-job-1", "2026-03-01T12:00:00Z 7", "yesterday 7 -", "2026-03-01T12:00:00Z x -")) {
            assertThatThrownBy(() -> SlotRecord.parse(text))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("delete it");
            assertThatThrownBy(() -> JobRecordText.read(text))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("delete it");
        }
    }
}
