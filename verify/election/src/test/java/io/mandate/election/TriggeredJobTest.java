package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.spi.FrameworkJobs;
import io.mandate.election.spi.trigger.JobTrigger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs whose slots a framework's trigger names, and whose runs outlast their terms. */
class TriggeredJobTest {
    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    private final Jobs jobs = fleet.join("operator").jobs();
    private Duration runsTake = Duration.ZERO;
    private boolean wasInterrupted;
    private boolean isRefusedWhenItWakes;
    private boolean triggerFails;
    private boolean isDescribed = true;

    /** Names each multiple of the period, or one period after each run, beginning with the initial delay. */
    private final class Trigger implements JobTrigger {
        final long seconds;
        final boolean isCron;
        final Instant first;

        Trigger(long seconds, boolean isCron, long initialDelay) {
            this.seconds = seconds;
            this.isCron = isCron;
            this.first = fleet.process("operator").now().wallTime().plusSeconds(initialDelay);
        }

        @Override
        public String description() {
            // As Spring's cron has, fixed times have the text of the schedule with the same slots.
            return !isDescribed ? "unknown" : isCron ? "every " + Duration.ofSeconds(seconds) : seconds + " s";
        }

        @Override
        public boolean isDescribed() {
            return isDescribed;
        }

        @Override
        public boolean hasFixedTimes() {
            return isCron;
        }

        @Override
        public boolean restarts() {
            return true;
        }

        @Override
        public Optional<Instant> first() {
            return Optional.of(first);
        }

        @Override
        public Optional<Instant> after(Instant slot, Instant began, Instant ended) {
            if (triggerFails) {
                throw new IllegalStateException("the settings cannot be read");
            }
            return Optional.of(
                    isCron
                            ? Schedule.fixedRate(Duration.ofSeconds(seconds)).next(ended, ended)
                            : ended.plusSeconds(seconds));
        }
    }

    private Election cron(String instance, long seconds) {
        return deploy(instance, new Trigger(seconds, true, 0));
    }

    private Election delay(String instance, long seconds, long initialDelay) {
        return deploy(instance, new Trigger(seconds, false, initialDelay));
    }

    private Election deploy(String instance, JobTrigger trigger) {
        Election election = fleet.join(instance);
        election.schedule(FrameworkJobs.schedule(trigger)).name("job").start((term, slot) -> {
            Duration takes = runsTake;
            runsTake = Duration.ZERO;
            fleet.slowWork("job", takes).run(term, slot);
            wasInterrupted |= Thread.interrupted();
            if (isRefusedWhenItWakes && !takes.isZero()) {
                throw new TermEndedException("the database has refused it", TermEnd.SUPERSEDED);
            }
        });
        return election;
    }

    /** Replaces the only instance by one whose job has a schedule, and makes up for missed slots. */
    private void changeForm(Election former, long seconds) {
        fleet.soon(former.closeAsync());
        fleet.join("scheduled")
                .schedule(Schedule.fixedRate(Duration.ofSeconds(seconds)))
                .name("job")
                .missedRuns(MissedRuns.CATCH_UP)
                .start(fleet.slowWork("job", Duration.ZERO));
    }

    private void freezeAt(long second, String instance, long seconds) {
        fleet.at(
                second,
                () -> fleet.process(instance).pause(Duration.ofSeconds(seconds).toNanos()));
    }

    private JobStatus status() {
        return fleet.soon(jobs.status("job"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyInstanceRunsItsJobAtEachStart(boolean crashes) {
        Election first = delay("first", 3_600, 0);
        fleet.runUntil(100);
        if (crashes) {
            fleet.process("first").kill();
        } else {
            fleet.soon(first.closeAsync());
        }
        delay("second", 3_600, 20);
        fleet.runUntil(200);

        assertThat(fleet.slotsOf("job")).containsExactly(0L, 120L);
    }

    @Test
    void aLeaderThatLeavesBeforeItsSuccessorsFirstRequestIsNoRestart() {
        Election first = delay("first", 3_600, 0);
        fleet.runUntil(100);
        delay("second", 3_600, 0);
        fleet.process("second").pause(Duration.ofSeconds(2).toNanos());
        fleet.runUntil(101);
        fleet.soon(first.closeAsync());
        fleet.runUntil(3_700);

        assertThat(fleet.slotsOf("job")).containsExactly(0L, 3_600L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 30})
    void aSuccessorKeepsEvenALongInitialDelay(long overlapSeconds) {
        Election first = delay("first", 60, 7_200);
        fleet.runUntil(100);
        delay("second", 60, 7_200);
        fleet.runUntil(100 + overlapSeconds);
        fleet.soon(first.closeAsync());
        fleet.runUntil(7_300);

        assertThat(fleet.slotsOf("job")).containsExactly(7_200L, 7_260L);
        assertThat(fleet.log.all())
                .noneMatch(line -> line.contains("schedule-slot-ahead") || line.contains("asks-for-turn"));
    }

    @Test
    void aSuccessorWithAShorterInitialDelayDoesNotWaitForTheLongerOne() {
        Election first = delay("first", 3_600, 86_400);
        fleet.runUntil(100);
        delay("second", 3_600, 50);
        fleet.runUntil(130);
        fleet.soon(first.closeAsync());
        fleet.runUntil(200);

        assertThat(fleet.slotsOf("job")).containsExactly(150L);
    }

    @Test
    void aRestartCountsTheCronSlotsOfItsDowntimeAndRunsNone() {
        Election first = cron("first", 10);
        fleet.runUntil(15);
        fleet.soon(first.closeAsync());
        fleet.runUntil(45);
        cron("second", 10);
        fleet.runUntil(55);

        assertThat(fleet.slotsOf("job")).containsExactly(10L, 50L);
        assertThat(status().skips()).isEqualTo(3);
    }

    @Test
    void aNewLeaderRunsEachCronSlotThatACrashHasMissed() {
        cron("first", 1);
        fleet.runUntil(1);
        cron("second", 1);
        fleet.runUntil(30);
        fleet.process("first").kill();
        fleet.runUntil(61);

        assertThat(fleet.slotsOf("job"))
                .containsSequence(VirtualFleet.seconds(31, 60))
                .doesNotHaveDuplicates();
    }

    @Test
    void aLeaderThatDiesAsItsSuccessorJoinsLosesNoCronSlot() {
        cron("first", 1);
        fleet.runUntil(10);
        cron("second", 1);
        fleet.process("first").kill();
        fleet.runUntil(31);

        assertThat(fleet.slotsOf("job")).containsSequence(VirtualFleet.seconds(11, 30));
    }

    @ParameterizedTest
    @ValueSource(longs = {25, 7_205})
    void theCronSlotsOfAPauseOfTheOnlyInstanceCollapseIntoOne(long seconds) {
        cron("only", 10);
        freezeAt(12, "only", seconds);
        fleet.runUntil(seconds + 17);

        assertThat(fleet.slotsOf("job")).containsExactly(10L, 20L, seconds + 15);
    }

    @ParameterizedTest
    @ValueSource(longs = {12, 100})
    void aRunOutlastsAnOutageOfTheStoreAndIsRecorded(long runSeconds) {
        runsTake = Duration.ofSeconds(runSeconds);
        delay("only", 3_600, 0);
        fleet.at(2, () -> delay("follower", 3_600, 0));
        freezeAt(4, "follower", 40);
        fleet.at(4, () -> fleet.store.goAway(Duration.ofSeconds(20)));
        fleet.runUntil(200);

        assertThat(wasInterrupted).isFalse();
        assertThat(fleet.slotsOf("job")).containsExactly(0L);
        assertThat(status().lastRun().map(JobRun::result)).contains(JobRun.Result.SUCCEEDED);
        assertThat(fleet.log.all()).noneMatch(line -> line.contains("unfinished") || line.contains("asks-for-turn"));
    }

    @Test
    void aLateSuccessCorrectsWhatASuccessorHasCounted() {
        runsTake = Duration.ofSeconds(60);
        delay("first", 3_600, 0);
        fleet.at(2, () -> delay("second", 3_600, 0));
        freezeAt(20, "first", 20);
        fleet.runUntil(100);

        assertThat(fleet.log.all()).anyMatch(line -> line.contains("scheduled-run-unfinished"));
        assertThat(wasInterrupted).isFalse();
        assertThat(List.of(status().runs(), status().failures(), status().skips()))
                .containsExactly(1L, 0L, 0L);
        assertThat(fleet.soon(jobs.unfinished("job")).slots()).isEmpty();
    }

    @Test
    void aRunThatAGuardRefusesAfterItsTermIsLoggedAsAbortedAndNotAsAnError() {
        runsTake = Duration.ofSeconds(60);
        isRefusedWhenItWakes = true;
        delay("first", 3_600, 0);
        fleet.at(2, () -> delay("second", 3_600, 0));
        freezeAt(20, "first", 20);
        fleet.runUntil(100);

        assertThat(fleet.log.of("scheduled-run-failed")).isEmpty();
        assertThat(fleet.log.of("scheduled-run-cut-off")).hasSize(1);
        assertThat(status().failures()).isOne();
    }

    @Test
    void aRunIsInterruptedWhenASuccessorHasBegunAnother() {
        runsTake = Duration.ofSeconds(60);
        delay("first", 5, 0);
        fleet.at(2, () -> delay("second", 5, 0));
        freezeAt(20, "first", 20);
        fleet.runUntil(100);

        assertThat(wasInterrupted).isTrue();
        assertThat(status().failures()).isOne();
    }

    @Test
    void aPauseSkipsItsSlotsAndARequestRunsMeanwhile() {
        cron("only", 10);
        fleet.runUntil(15);
        fleet.soon(jobs.pause("job"));
        fleet.runUntil(33);
        fleet.soon(jobs.runNow("job"));
        fleet.runUntil(45);
        fleet.soon(jobs.resume("job"));
        fleet.runUntil(55);

        assertThat(fleet.slotsOf("job")).containsExactly(10L, 33L, 50L);
        assertThat(status().skips()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {40, 150_000})
    void aScheduleDoesNotRunWhatItsFormerTriggerHasSkippedAsMissed(long lastMissed) {
        Election first = cron("first", 10);
        fleet.runUntil(15);
        fleet.soon(first.closeAsync());
        fleet.runUntil(lastMissed + 2);
        Election second = cron("second", 10);
        fleet.runUntil(lastMissed + 7);
        changeForm(second, 10);
        fleet.runUntil(lastMissed + 15);

        assertThat(fleet.slotsOf("job")).containsExactly(10L, lastMissed + 10);
    }

    @Test
    void aScheduleDoesNotRunTheSlotsThatALongRunOfItsFormerTriggerHasCovered() {
        runsTake = Duration.ofSeconds(23);
        Election first = cron("first", 10);
        fleet.runUntil(37);
        changeForm(first, 10);
        fleet.runUntil(45);

        assertThat(fleet.slotsOf("job")).containsExactly(10L, 40L);
    }

    @Test
    void aScheduleCatchesUpOnItsOwnPauseAndNotOnAnEarlierOne() {
        Election first = cron("first", 10);
        fleet.runUntil(15);
        fleet.soon(jobs.pause("job"));
        fleet.runUntil(32);
        fleet.soon(jobs.resume("job"));
        fleet.runUntil(37);
        fleet.soon(jobs.pause("job"));
        changeForm(first, 10);
        fleet.runUntil(55);
        fleet.soon(jobs.resumeAndCatchUp("job"));
        fleet.runUntil(65);

        assertThat(fleet.slotsOf("job")).containsExactly(10L, 40L, 50L, 60L);
    }

    @Test
    void aScheduleDoesNotRunTheSlotsOfALeaderThatLackedTheJob() {
        Election old = fleet.join("old");
        old.runInEveryTerm(
                term -> fleet.process("old").stallHere(Duration.ofSeconds(32).toNanos()));
        List<Election> triggered = new ArrayList<>();
        fleet.at(1, () -> triggered.add(cron("new", 10)));
        fleet.runUntil(37);
        fleet.soon(old.closeAsync());
        changeForm(triggered.get(0), 10);
        fleet.runUntil(45);

        assertThat(fleet.slotsOf("job")).containsExactly(40L);
    }

    @Test
    void aChangedTriggerCountsFromTheChange() {
        Election first = cron("first", 3_600);
        fleet.runUntil(100);
        cron("second", 60);
        fleet.runUntil(290);
        fleet.soon(first.closeAsync());
        fleet.runUntil(365);

        assertThat(fleet.slotsOf("job")).containsExactly(300L, 360L);
        assertThat(status().skips()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"3600, 3600", "60, 260"})
    void aSuccessorChecksTheStoredSlotAgainstATriggerThatHasNoDescription(long seconds, long secondSlot) {
        isDescribed = false;
        Election first = delay("first", 3_600, 0);
        fleet.runUntil(100);
        delay("second", seconds, 0);
        fleet.runUntil(200);
        fleet.soon(first.closeAsync());
        fleet.runUntil(3_605);

        assertThat(fleet.slotsOf("job")).startsWith(0L, secondSlot);
    }

    @Test
    void aNewJobDoesNotRunTheSlotsOfALeaderThatLacksIt() {
        Election old = fleet.join("old");
        old.runInEveryTerm(
                term -> fleet.process("old").stallHere(Duration.ofMillis(9_500).toNanos()));
        fleet.at(1, () -> cron("new", 1));
        fleet.runUntil(12);

        assertThat(fleet.slotsOf("job")).startsWith(10L);
    }

    /** A trigger of the application's own, which has no description. */
    private record Own(Supplier<Optional<Instant>> start, UnaryOperator<Optional<Instant>> next) implements JobTrigger {
        @Override
        public String description() {
            return "its own";
        }

        @Override
        public boolean isDescribed() {
            return false;
        }

        @Override
        public boolean hasFixedTimes() {
            return false;
        }

        @Override
        public boolean restarts() {
            return true;
        }

        @Override
        public Optional<Instant> first() {
            return start.get();
        }

        @Override
        public Optional<Instant> after(Instant slot, Instant began, Instant ended) {
            return next.apply(Optional.of(ended));
        }
    }

    private Instant now() {
        return fleet.process("operator").now().wallTime();
    }

    private Own onceIn(long seconds) {
        Optional<Instant> date = Optional.of(now().plusSeconds(seconds));
        return new Own(() -> date, ended -> Optional.empty());
    }

    private Own hourly() {
        UnaryOperator<Optional<Instant>> next = after ->
                after.map(time -> Schedule.fixedRate(Duration.ofHours(1)).next(time, time));
        return new Own(() -> next.apply(Optional.of(now())), next);
    }

    private LeaderSchedule schedule(Election election, JobTrigger trigger) {
        return election.schedule(FrameworkJobs.schedule(trigger))
                .name("job")
                .start(fleet.slowWork("job", Duration.ZERO));
    }

    /** Returns the instance that is left after a rolling deployment. Another job keeps it in the election. */
    private Election rolledOut() {
        List<Election> both = new ArrayList<>();
        for (String instance : List.of("former", "present")) {
            both.add(fleet.join(instance));
            both.getLast()
                    .schedule(Schedule.fixedRate(Duration.ofDays(1)))
                    .name("other")
                    .start((term, slot) -> {});
            fleet.runUntil(20L * both.size());
        }
        fleet.soon(both.getFirst().closeAsync());
        fleet.runUntil(60);
        return both.getLast();
    }

    @Test
    void aTaskThatTheLeaderSchedulesAgainBeginsAnew() {
        Election leader = rolledOut();
        LeaderSchedule daily = schedule(leader, new Trigger(86_400, false, 70));
        fleet.runUntil(200);
        fleet.soon(daily.closeAsync());
        schedule(leader, new Trigger(86_400, false, 300));
        fleet.runUntil(600);

        assertThat(fleet.slotsOf("job")).containsExactly(130L, 500L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewDateOfAOneTimeTaskRunsOnceUnderAnyLeader(boolean handsOver) {
        Election leader = rolledOut();
        LeaderSchedule mailing = schedule(leader, onceIn(10));
        fleet.runUntil(100);
        fleet.soon(mailing.closeAsync());
        Own second = onceIn(100);
        if (handsOver) {
            deploy("next", second);
            fleet.runUntil(130);
            fleet.soon(leader.closeAsync());
        } else {
            schedule(leader, second);
        }
        fleet.runUntil(300);

        assertThat(fleet.slotsOf("job")).containsExactly(70L, 200L);
    }

    @Test
    void aTaskThatALaterLeaderTurnsOnAgainMakesUpForNothing() {
        Election first = rolledOut();
        LeaderSchedule turnedOn = schedule(first, new Trigger(10, true, 0));
        fleet.runUntil(75);
        fleet.soon(turnedOn.closeAsync());
        Election next = fleet.join("next");
        next.schedule(Schedule.fixedRate(Duration.ofDays(1))).name("other").start((term, slot) -> {});
        fleet.runUntil(100);
        fleet.soon(first.closeAsync());
        fleet.runUntil(135);
        schedule(next, new Trigger(10, true, 0));
        fleet.runUntil(145);

        assertThat(fleet.slotsOf("job")).containsExactly(70L, 140L);
    }

    @Test
    void aTaskThatAFollowerTurnsOnAgainMakesUpForNothing() {
        Election first = rolledOut();
        LeaderSchedule turnedOn = schedule(first, new Trigger(10, true, 0));
        Election next = fleet.join("next");
        next.schedule(Schedule.fixedRate(Duration.ofDays(1))).name("other").start((term, slot) -> {});
        LeaderSchedule ofNext = schedule(next, new Trigger(10, true, 0));
        fleet.runUntil(75);
        fleet.soon(turnedOn.closeAsync());
        fleet.soon(ofNext.closeAsync());
        fleet.runUntil(102);
        schedule(next, new Trigger(10, true, 0));
        fleet.soon(first.closeAsync());
        fleet.runUntil(115);

        assertThat(fleet.slotsOf("job")).containsExactly(70L, 110L);
    }

    @Test
    void aFollowerThatSchedulesATaskAgainStillOwesTheSlotOfBefore() {
        Election first = rolledOut();
        LeaderSchedule ofFirst = schedule(first, new Trigger(10, true, 0));
        Election next = fleet.join("next");
        next.schedule(Schedule.fixedRate(Duration.ofDays(1))).name("other").start((term, slot) -> {});
        LeaderSchedule refreshed = schedule(next, new Trigger(10, true, 0));
        fleet.runUntil(75);
        fleet.soon(ofFirst.closeAsync());
        fleet.runUntil(81);
        fleet.soon(refreshed.closeAsync());
        schedule(next, new Trigger(10, true, 0));
        fleet.soon(first.closeAsync());
        fleet.runUntil(95);

        assertThat(fleet.slotsOf("job")).containsExactly(70L, 80L, 90L);
    }

    @Test
    void aSlotThatHasPassedUnderALeaderWithoutTheJobDoesNotRun() {
        Election first = cron("first", 10);
        fleet.runUntil(15);
        Election rolledBack = fleet.join("rolled-back");
        rolledBack
                .schedule(Schedule.fixedRate(Duration.ofDays(1)))
                .name("other")
                .start((term, slot) -> {});
        fleet.soon(first.closeAsync());
        fleet.runUntil(41);
        cron("forward", 10);
        fleet.runUntil(43);
        fleet.soon(rolledBack.closeAsync());
        fleet.runUntil(55);

        assertThat(fleet.slotsOf("job")).containsExactly(10L, 50L);
    }

    @Test
    void aSuccessorDoesNotRepeatADate() {
        Own mailing = onceIn(10);
        Election first = deploy("first", mailing);
        deploy("second", mailing);
        fleet.runUntil(30);
        fleet.soon(first.closeAsync());
        fleet.runUntil(100);

        assertThat(fleet.slotsOf("job")).containsExactly(10L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTaskThatIsTurnedOnAgainRunsNoSlotOfItsTimeOff(boolean inAnotherProcess) {
        Election leader = rolledOut();
        LeaderSchedule dunning = schedule(leader, hourly());
        fleet.runUntil(100);
        fleet.soon(dunning.closeAsync());
        fleet.runUntil(4_000);
        if (inAnotherProcess) {
            deploy("next", hourly());
            fleet.runUntil(4_030);
            fleet.soon(leader.closeAsync());
        } else {
            schedule(leader, hourly());
        }
        fleet.runUntil(7_300);

        assertThat(fleet.slotsOf("job")).containsExactly(7_200L);
    }

    @Test
    void aTriggerThatThrowsIsAskedAgain() {
        triggerFails = true;
        delay("only", 10, 0);
        fleet.runUntil(30);
        triggerFails = false;
        fleet.runUntil(65);

        assertThat(fleet.slotsOf("job")).startsWith(0L).hasSizeGreaterThan(1);
    }
}
