package io.mandate.election;

import static io.mandate.election.VirtualFleet.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.spi.Frameworks;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deployments that change the schedule of a job, and pauses, in virtual time. Times are minutes since the start. */
class ChangedScheduleTest {
    private static final Schedule AT_TEN_PAST = cron("10 * * * *");
    private static final Schedule AT_TWENTY_PAST = cron("20 * * * *");

    private final VirtualFleet fleet = new VirtualFleet();

    @AfterEach
    void close() {
        fleet.close();
    }

    private static Schedule cron(String expression) {
        return Schedule.cron(expression, ZoneOffset.UTC);
    }

    private Election join(String instance) {
        return fleet.join(instance, builder -> builder.ttl(Duration.ofSeconds(30)));
    }

    private Election deploy(String instance, Schedule schedule, MissedRuns missed) {
        Election election = join(instance);
        election.schedule(schedule).name("bill").missedRuns(missed).start(fleet.work("bill"));
        return election;
    }

    private void until(long minute) {
        fleet.runUntil(60 * minute);
    }

    private void stop(Election election) {
        fleet.soon(election.closeAsync());
    }

    private List<Long> slots() {
        return fleet.slotsOf("bill").stream().map(second -> second / 60).toList();
    }

    @ParameterizedTest
    @EnumSource(MissedRuns.class)
    void aNewScheduleHasNoSlotsBeforeItIsAdopted(MissedRuns missed) {
        Election old = deploy("old", AT_TEN_PAST, missed);
        until(30);
        deploy("new", AT_TWENTY_PAST, missed);
        until(31);
        stop(old);
        until(90);

        assertThat(slots()).containsExactly(10L, 80L);
        assertThat(fleet.log.of("schedule-skipped")).isEmpty();
        assertThat(fleet.log.of("schedule-changed"))
                .singleElement()
                .asString()
                .contains("from=\"cron 10 * * * * Z\"", "to=\"cron 20 * * * * Z\"", "since=2026-01-01T00:31");
    }

    @Test
    void whileBothVersionsRunTheLeadersScheduleHoldsAndARollbackIsAChangeToo() {
        Election old = deploy("old", AT_TEN_PAST, MissedRuns.CATCH_UP);
        until(1);
        Election next = deploy("new", AT_TWENTY_PAST, MissedRuns.CATCH_UP);
        until(90);
        stop(old);
        until(150);
        deploy("again", AT_TEN_PAST, MissedRuns.CATCH_UP);
        stop(next);
        until(200);

        assertThat(slots()).containsExactly(10L, 70L, 140L, 190L);
        assertThat(fleet.log.of("schedule-asks-for-turn")).isEmpty();
    }

    @Test
    void slotsThatTheFormerSchedulesOweAreCaughtUp() {
        Election old = deploy("old", AT_TEN_PAST, MissedRuns.CATCH_UP);
        until(30);
        stop(old);
        until(150);
        deploy("new", AT_TWENTY_PAST, MissedRuns.CATCH_UP);
        until(210);

        assertThat(slots()).containsExactly(10L, 70L, 130L, 200L);
    }

    @Test
    void slotsThatTheFormerScheduleOwesAreLoggedIfThePolicySkipsThem() {
        Election old = deploy("old", AT_TEN_PAST, MissedRuns.SKIP);
        until(30);
        stop(old);
        until(150);
        deploy("new", Schedule.fixedDelay(Duration.ofMinutes(45)), MissedRuns.SKIP);
        until(200);

        assertThat(slots()).containsExactly(10L, 150L, 195L);
        assertThat(fleet.log.of("schedule-skipped"))
                .singleElement()
                .asString()
                .contains("slots=2 first=2026-01-01T01:10:00Z last=2026-01-01T02:10:00Z");
    }

    @Test
    void aChangedDelayGoesOnCountingFromTheLastRun() {
        Election old = deploy("old", Schedule.fixedDelay(Duration.ofMinutes(20)), MissedRuns.SKIP);
        until(30);
        stop(old);
        until(50);
        deploy("new", Schedule.fixedDelay(Duration.ofMinutes(40)), MissedRuns.CATCH_UP);
        until(90);

        assertThat(slots()).containsExactly(20L, 60L);
    }

    @Test
    void anotherZoneIsAnotherSchedule() {
        Election old = deploy("old", AT_TEN_PAST, MissedRuns.LATEST);
        until(50);
        stop(old);
        deploy("new", Schedule.cron("10 * * * *", ZoneId.of("Asia/Kolkata")), MissedRuns.LATEST);
        until(110);

        assertThat(slots()).containsExactly(10L, 100L);
    }

    @Test
    void schedulesWhoseTextsAreEqualAreToldApartByTheirSlots() {
        Election old = deploy("old", Frameworks.schedule(slot -> AT_TEN_PAST.next(slot, slot)), MissedRuns.CATCH_UP);
        until(30);
        stop(old);
        Election next = deploy("new", Frameworks.schedule(at -> AT_TWENTY_PAST.next(at, at)), MissedRuns.CATCH_UP);
        until(90);
        stop(next);
        until(210);
        deploy("same", Frameworks.schedule(slot -> AT_TWENTY_PAST.next(slot, slot)), MissedRuns.CATCH_UP);
        until(211);

        assertThat(slots()).containsExactly(10L, 80L, 140L, 200L);
    }

    @Test
    void aFollowerGetsItsScheduleAdoptedIfTheLeaderLacksTheJob() {
        Election old = deploy("old", cron("@yearly"), MissedRuns.SKIP);
        until(1);
        fleet.start(join("other"), "other", cron("@yearly"));
        until(2);
        stop(old);
        deploy("new", AT_TWENTY_PAST, MissedRuns.SKIP);
        until(30);

        assertThat(slots()).containsExactly(20L);
    }

    @Test
    void aClaimOfAnEarlierReleaseThatIsNoSlotOfTheScheduleShowsAChange() {
        fleet.store.operatorWrites(
                "mandate/schedules/bill/shop", START.plusSeconds(600) + " 1 " + START.plusSeconds(601));
        until(30);
        deploy("new", AT_TWENTY_PAST, MissedRuns.CATCH_UP);
        until(90);

        assertThat(slots()).containsExactly(80L);
    }

    @Test
    void pausesSkipTheirOwnSlotsAndNoOthersAlsoIfNoLeaderSeesThem() {
        Election old = deploy("old", AT_TEN_PAST, MissedRuns.CATCH_UP);
        until(30);
        stop(old);
        Jobs jobs = join("operator").jobs();
        until(100);
        fleet.soon(jobs.pause("bill"));
        until(160);
        fleet.soon(jobs.resume("bill"));
        until(220);
        fleet.soon(jobs.pause("bill"));
        deploy("new", AT_TWENTY_PAST, MissedRuns.CATCH_UP);
        until(340);
        assertThat(slots()).containsExactly(10L);
        fleet.soon(jobs.resume("bill"));
        until(400);

        assertThat(slots()).containsExactly(10L, 70L, 190L, 380L);
        assertThat(fleet.soon(jobs.status("bill")).skips())
                .as("130, 260 and 320")
                .isEqualTo(3);
    }

    @Test
    void aLongPauseBehindABacklogKeepsTheRecordSmall() {
        Election old = deploy("old", cron("* * * * *"), MissedRuns.CATCH_UP);
        until(2);
        stop(old);
        Jobs jobs = join("operator").jobs();
        fleet.runUntil(330);
        fleet.soon(jobs.pause("bill"));
        deploy("new", cron("* * * * *"), MissedRuns.CATCH_UP);
        fleet.runUntil(6_030);
        fleet.soon(jobs.resume("bill"));
        fleet.runUntil(6_090);

        assertThat(slots())
                .isEqualTo(Stream.concat(IntStream.rangeClosed(1, 5).mapToObj(i -> (long) i), Stream.of(101L))
                        .toList());
    }
}
