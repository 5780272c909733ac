package io.mandate.election;

import static io.mandate.election.VirtualFleet.HOURLY;
import static io.mandate.election.VirtualFleet.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.DatabaseOutageException;
import io.mandate.election.internal.HoldUpException;
import io.mandate.election.internal.SetbackException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What becomes of a slot whose run does not succeed, with the policies of a guarded job. */
@Timeout(120)
class UnfinishedSlotsTest {
    private static final Schedule DAILY = Schedule.fixedRate(Duration.ofDays(1));
    private static final Schedule MINUTELY = Schedule.fixedRate(Duration.ofMinutes(1));
    private static final long DAY = 86_400;

    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    private final Jobs jobs = fleet.join("operator").jobs();
    private final List<Run> attempts = new ArrayList<>();
    private UnaryOperator<ScheduleBuilder> settings = job -> job;
    private RunWork work = run -> {
        throw new IOException("550 no such mailbox\nDetail: ada@example.org");
    };

    private Election start(String name, Schedule schedule) {
        Election election = fleet.join(name, candidate -> candidate.ttl(Duration.ofMinutes(1)));
        settings.apply(election.schedule(schedule))
                .name("bill")
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY)
                .startRuns(run -> {
                    attempts.add(run);
                    work.run(run);
                });
        return election;
    }

    private long attemptsOf(long second) {
        return attempts.stream()
                .filter(run -> run.slot().getEpochSecond() == START.getEpochSecond() + second)
                .count();
    }

    private UnfinishedSlots unfinished() {
        return fleet.soon(jobs.unfinished("bill"));
    }

    private List<String> failures() {
        return fleet.soon(jobs.history("bill")).stream()
                .map(each -> each.run().failure())
                .filter(failure -> !failure.isEmpty())
                .toList();
    }

    @Test
    void aDailySlotIsTriedAboutHourlyAndIsThenGivenUp() {
        settings = job -> job.initialDelay(Duration.ZERO);
        start("one", Schedule.fixedDelay(Duration.ofDays(1)));
        fleet.runUntil(DAY + 1);

        assertThat(attemptsOf(0)).isBetween(36L, 60L);
        assertThat(unfinished().givenUp()).isOne();
        assertThat(unfinished().slots())
                .singleElement()
                .matches(slot -> slot.nextAttempt().isEmpty());
        assertThat(fleet.log.of("schedule-slot-given-up")).hasSize(1);
    }

    @Test
    void aSlotThatIsHeldUpStaysDueAndItsHistoryHasTheCause() {
        work = run -> {
            if (fleet.time.nanos() < Duration.ofMinutes(30).toNanos()) {
                throw new HoldUpException("bill", "could not use another database", new IOException("refused"));
            }
        };
        start("one", MINUTELY);
        fleet.runUntil(1_799);
        assertThat(attemptsOf(60)).isEqualTo(attempts.size());
        assertThat(failures()).isNotEmpty().containsOnly("java.io.IOException: refused");
        fleet.runUntil(1_900);

        assertThat(attemptsOf(120)).isOne();
        assertThat(unfinished().givenUp()).isZero();
    }

    @Test
    void aNewInstanceTriesWithinAMinuteBecauseItMayBringTheFix() {
        settings = job -> job.initialDelay(Duration.ZERO);
        Election old = start("old", Schedule.fixedDelay(Duration.ofDays(30)));
        fleet.runUntil(20_000);
        fleet.soon(old.closeAsync());
        work = run -> {};
        start("new", Schedule.fixedDelay(Duration.ofDays(30)));
        fleet.runUntil(20_070);

        assertThat(unfinished().slots()).isEmpty();
        assertThat(unfinished().givenUp()).isZero();
    }

    @Test
    void theDeadlineOfAFormerScheduleHoldsNoSlotOfTheNewOne() {
        settings = job -> job.initialDelay(Duration.ZERO);
        Election old = start("old", Schedule.fixedDelay(Duration.ofDays(30)));
        fleet.runUntil(3_590);
        fleet.soon(old.closeAsync());
        start("new", MINUTELY);
        fleet.runUntil(3_610);

        assertThat(attemptsOf(3_600)).isPositive();
    }

    @Test
    void anOutageKeepsTheSlotButALostConnectionGetsOnlyThreeFurtherAttempts() {
        work = run -> {
            if (fleet.time.nanos() < Duration.ofMinutes(30).toNanos()) {
                throw new DatabaseOutageException("bill", new IOException("refused"));
            } else if (run.slot().equals(START.plusSeconds(2))) {
                throw new SetbackException("bill", new IOException("idle for too long"));
            }
        };
        start("one", Schedule.fixedRate(Duration.ofSeconds(2)));
        fleet.runUntil(1_799);
        long inOutage = attempts.size();
        assertThat(attemptsOf(2)).isEqualTo(inOutage).isGreaterThan(30);
        fleet.runUntil(1_900);

        assertThat(attemptsOf(2)).isEqualTo(inOutage + 4);
        assertThat(attemptsOf(4)).isOne();
        assertThat(failures()).isNotEmpty().allMatch(failure -> failure.startsWith("java.io.IOException"));
    }

    @Test
    void aRunThatEndsItsProcessIsGivenUpAfterTenAttempts() {
        settings = job -> job.initialDelay(Duration.ZERO);
        Schedule monthly = Schedule.fixedDelay(Duration.ofDays(30));
        work = run -> {
            fleet.process(run.term().candidate()).kill();
            fleet.time.after(0, () -> start("host-" + attempts.size(), monthly));
        };
        start("first", monthly);
        fleet.runUntil(10_000);

        assertThat(attempts).hasSize(10);
        assertThat(unfinished().givenUp()).isOne();
    }

    @Test
    void aRequestWhileARequestedRunIsOpenResumesThatRun() {
        start("one", DAILY);
        fleet.runUntil(10);
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(3_000);
        int failed = attempts.size();
        work = run -> {};
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(3_005);

        assertThat(attempts).hasSize(failed + 1).hasSizeGreaterThan(10);
        assertThat(attempts.stream().map(Run::operationId).distinct()).hasSize(1);
        assertThat(unfinished().slots()).isEmpty();
    }

    @Test
    void onlyAPauseAfterTheRequestStopsItsAttempts() {
        start("one", DAILY);
        fleet.runUntil(5);
        fleet.soon(jobs.pause("bill"));
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(25);
        int whilePaused = attempts.size();
        fleet.soon(jobs.resume("bill"));
        fleet.soon(jobs.pause("bill"));
        fleet.runUntil(1_000);

        assertThat(attempts).hasSize(whilePaused).hasSizeGreaterThan(3);
    }

    @Test
    void aSlotThatWasGivenUpIsRetriedWithItsOwnIdsAndLeavesTheScheduleAlone() {
        work = run -> {
            if (run.slot().equals(START.plusSeconds(60)) && run.attempt() <= 2) {
                throw new IOException("no paper");
            }
        };
        settings = job -> job.attemptsMax(2);
        Election one = start("one", MINUTELY);
        start("two", MINUTELY);
        fleet.runUntil(200);
        Instant slot = START.plusSeconds(60);
        assertThat(unfinished().slots()).containsExactly(new UnfinishedSlots.Slot(slot, false, 2, Optional.empty()));
        assertThatThrownBy(() -> fleet.soon(jobs.retry("bill", START.plusSeconds(120))))
                .hasCauseInstanceOf(NoSuchElementException.class)
                .hasMessageContaining("name one of [" + slot + "]");

        fleet.soon(jobs.retry("bill", slot));
        fleet.runUntil(210);
        fleet.soon(one.closeAsync());
        fleet.runUntil(310);

        assertThat(attempts)
                .extracting(run -> run.operationId().replaceAll(".*T00:0|:00Z", "") + "/" + run.attempt())
                .containsExactly("1/1", "1/2", "2/1", "3/1", "1/3", "4/1", "5/1");
        assertThat(unfinished().slots()).isEmpty();
        assertThat(fleet.log.of("schedule-record-went-back")).isEmpty();
    }

    @Test
    void theHistoryKeepsTheFirstLineOfAMessageForAWeek() {
        settings = job -> job.attemptsMax(1).initialDelay(Duration.ZERO);
        start("one", Schedule.fixedDelay(Duration.ofDays(30)));
        fleet.runUntil(7 * DAY - 100);
        assertThat(failures()).containsExactly("java.io.IOException: 550 no such mailbox");
        fleet.runUntil(7 * DAY + 100);

        assertThat(failures()).containsExactly("java.io.IOException");
    }

    @Test
    void theHistoryCanKeepOnlyTheClassAndThenDropsEarlierMessages() {
        settings = job -> job.attemptsMax(1);
        Election old = start("old", HOURLY);
        fleet.runUntil(3_700);
        fleet.soon(old.closeAsync());
        settings = job -> job.attemptsMax(1).failureMessagesKept(Duration.ZERO);
        start("new", HOURLY);
        fleet.runUntil(7_300);

        assertThat(failures()).containsExactly("java.io.IOException", "java.io.IOException");
    }
}
