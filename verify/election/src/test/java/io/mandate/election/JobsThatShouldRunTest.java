package io.mandate.election;

import static io.mandate.election.VirtualFleet.HOURLY;
import static io.mandate.election.VirtualFleet.SECONDLY;
import static io.mandate.election.VirtualFleet.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.VirtualFleet.Run;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** While one instance that has a job is alive, each slot runs once, or the log says why not. */
@Timeout(60)
class JobsThatShouldRunTest {
    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    @Test
    void aLeaderWithoutTheJobHandsOverAndDoesNotTakeTheElectionBackByItsPriority() {
        fleet.join("web", builder -> builder.priority(50)).runInEveryTerm(term -> {});
        fleet.runUntil(10);
        fleet.start(fleet.join("worker"), "mail", SECONDLY);
        fleet.runUntil(120);

        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(11, 119));
        assertThat(fleet.runs)
                .extracting(Run::token)
                .containsOnly(fleet.runs.get(0).token());
        assertThat(fleet.log.of("schedule-asks-for-turn"))
                .singleElement()
                .asString()
                .contains("schedule=mail");
    }

    @Test
    void instancesWithDifferentJobsTakeTurnsAndLoseNoSlot() {
        for (String job : List.of("a", "b", "c")) {
            fleet.start(fleet.join(job), job, SECONDLY);
        }
        fleet.runUntil(300);

        for (String job : List.of("a", "b", "c")) {
            assertThat(fleet.slotsOf(job))
                    .hasSizeGreaterThan(280)
                    .isEqualTo(seconds(1, fleet.runsOf(job).size()));
        }
    }

    @Test
    void manyInstancesThatLackALeaderForOneJobNeedOneHandOver() {
        fleet.start(fleet.join("old"), "kept", HOURLY);
        fleet.runUntil(1);
        for (int i = 0; i < 10; i++) {
            Election election = fleet.join("new-" + i);
            fleet.start(election, "kept", HOURLY);
            fleet.start(election, "added", SECONDLY);
        }
        fleet.runUntil(120);

        assertThat(fleet.runs)
                .hasSizeGreaterThan(100)
                .extracting(Run::token)
                .containsOnly(fleet.runs.get(0).token());
    }

    @Test
    void anOutageOfTheStoreIsNoReasonForAHandOver() {
        fleet.start(fleet.join("one", builder -> builder.ttl(Duration.ofSeconds(30))), "mail", SECONDLY);
        fleet.start(fleet.join("two", builder -> builder.ttl(Duration.ofSeconds(30))), "mail", SECONDLY);
        fleet.at(20, () -> fleet.store.goAway(Duration.ofSeconds(10)));
        fleet.runUntil(90);

        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(1, 89));
        assertThat(fleet.log.of("schedule-asks-for-turn")).isEmpty();
    }

    @Test
    void aJobThatTheLeaderHasClosedMovesToAnInstanceThatStillHasIt() {
        Election leader = fleet.join("one");
        fleet.start(leader, "other", HOURLY);
        LeaderSchedule closed = fleet.start(leader, "mail", SECONDLY);
        fleet.runUntil(1);
        fleet.start(fleet.join("two"), "mail", SECONDLY);
        fleet.at(10, closed::closeAsync);
        fleet.runUntil(90);

        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(1, 89));
    }

    @Test
    void aHeavierCandidateLeadsOnlyWhenTheLongRunHasReturnedAndOtherJobsGoOnMeanwhile() {
        Election light = fleet.join("light", builder -> builder.weight(1).drainTimeout(Duration.ofSeconds(1)));
        light.schedule(Schedule.cron("5 0 0 * * *", ZoneOffset.UTC))
                .name("report")
                .start(fleet.slowWork("report", Duration.ofSeconds(100)));
        fleet.start(light, "mail", SECONDLY);
        fleet.at(10, () -> fleet.start(fleet.join("heavy", builder -> builder.weight(2)), "mail", SECONDLY));
        fleet.runUntil(120);

        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(1, 119));
        assertThat(fleet.runsOf("mail").subList(0, 104))
                .extracting(Run::candidate)
                .containsOnly("light");
        assertThat(fleet.runsOf("mail").subList(106, 119))
                .extracting(Run::candidate)
                .containsOnly("heavy");
        assertThat(fleet.soon(light.jobs().status("report")).lastSuccess()).isPresent();
        assertThat(fleet.log.of("scheduled-run-stuck")).isEmpty();
    }

    @Test
    void aHeavierCandidateWhoseWorkFailsLetsALighterOneLeadAndTriesAgainLater() {
        List<Long> tries = new ArrayList<>();
        fleet.join("heavy", builder -> builder.weight(2)).runInEveryTerm(term -> {
            tries.add(term.token());
            if (tries.size() == 1) {
                throw new IOException("no broker");
            }
        });
        fleet.start(fleet.join("light", builder -> builder.weight(1)), "mail", SECONDLY);
        fleet.runUntil(25);
        assertThat(tries).hasSize(1);
        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(1, 24));

        fleet.runUntil(35);
        assertThat(tries).hasSizeGreaterThan(1);
    }

    @Test
    void workForOneTermIsNotAskedToFinishForAHandOverRequest() {
        Leadership migration = fleet.soon(fleet.join("migration").lead());
        fleet.start(fleet.join("worker", builder -> builder.weight(5)), "mail", SECONDLY);
        fleet.runUntil(100);

        assertThat(migration.term().resignRequested()).isNotDone();
        assertThat(fleet.log.of("schedule-asks-for-turn")).isNotEmpty();
        migration.release();
    }

    @Test
    void aCandidateThatResignsWhileItRequestsAHandOverAsksAgain() {
        Election busy = fleet.join("busy");
        busy.schedule(Schedule.cron("1 0 0 * * *", ZoneOffset.UTC))
                .name("report")
                .start(fleet.slowWork("report", Duration.ofSeconds(20)));
        Election waiting = fleet.join("waiting");
        fleet.at(1, () -> fleet.start(waiting, "mail", SECONDLY));
        fleet.at(15, waiting::resign);
        fleet.runUntil(40);

        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(2, 39));
    }

    @Test
    void theFirstRunOfAFixedDelayComesThoughNoInstanceLivesThatLong() {
        for (int deployment = 1; deployment <= 4; deployment++) {
            Election election = fleet.join("version-" + deployment);
            fleet.start(election, "daily", Schedule.fixedDelay(Duration.ofSeconds(100)));
            fleet.runUntil(deployment * 60L - 30);
            election.closeAsync();
            fleet.runUntil(deployment * 60L);
        }
        assertThat(fleet.slotsOf("daily")).containsExactly(100L);
    }

    @Test
    void theFirstSlotIsCaughtUpAlsoIfOnlyAFollowerEverHadTheJob() {
        fleet.join("web").runInEveryTerm(term -> {});
        fleet.runUntil(1);
        Election first = fleet.join("first");
        first.schedule(HOURLY).missedRuns(MissedRuns.CATCH_UP).start(fleet.work("bill"));
        fleet.at(10, first::closeAsync);
        fleet.runUntil(4_000);
        fleet.join("second").schedule(HOURLY).missedRuns(MissedRuns.CATCH_UP).start(fleet.work("bill"));
        fleet.runUntil(4_020);

        assertThat(fleet.slotsOf("bill")).containsExactly(3_600L);
    }

    @Test
    void aSlotThatFallsIntoARestartRunsLate() {
        Election before = fleet.join("before");
        fleet.start(before, "bill", HOURLY);
        fleet.at(3_599, before::closeAsync);
        fleet.at(3_630, () -> fleet.start(fleet.join("after"), "bill", HOURLY));
        fleet.runUntil(3_640);

        assertThat(fleet.slotsOf("bill")).containsExactly(3_600L);
    }

    @Test
    void aRunThatOutlastsItsTermStopsOnlyItsOwnJobIsNamedAndIsWaitedForAtTheClose() {
        Election election = fleet.join("alone");
        LeaderSchedule report =
                election.schedule(SECONDLY).name("report").start(fleet.slowWork("report", Duration.ofSeconds(100)));
        fleet.start(election, "mail", SECONDLY);
        List<CompletableFuture<Void>> closed = new ArrayList<>();
        fleet.at(5, () -> fleet.store.goAway(Duration.ofSeconds(10)));
        fleet.at(50, () -> {
            assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(1, 49));
            assertThat(report.health().waitsFor()).contains("whose term is over");
            closed.add(election.closeAsync());
        });
        fleet.at(99, () -> assertThat(closed.get(0)).isNotDone());
        fleet.runUntil(110);

        assertThat(closed.get(0)).isDone();
        assertThat(fleet.slotsOf("report")).containsExactly(1L);
        assertThat(fleet.log.of("scheduled-run-stuck").get(0)).contains("schedule=report", "its term is over");
    }

    @Test
    void aRunThatHoldsUpAResignationDoesNotStopTheOtherJobs() {
        Election election = fleet.join("alone", builder -> builder.drainTimeout(Duration.ofSeconds(5)));
        election.schedule(Schedule.cron("1 0 0 * * *", ZoneOffset.UTC))
                .name("report")
                .start(fleet.slowWork("report", Duration.ofSeconds(200)));
        fleet.start(election, "mail", SECONDLY);
        fleet.at(5, election::resign);
        fleet.runUntil(220);

        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(1, 219));
        assertThat(fleet.runsOf("mail").stream().map(Run::token).distinct()).hasSize(2);
    }

    @Test
    void spreadJobsRunOnAllInstancesAndEachSlotOnceAlsoDuringTheRollout() {
        List<String> jobs = IntStream.range(0, 12).mapToObj(i -> "job-" + i).toList();
        Election old = fleet.join("old");
        jobs.forEach(job -> fleet.start(old, job, SECONDLY));
        fleet.runUntil(5);
        for (String instance : List.of("a", "b", "c")) {
            Election election = fleet.join(instance);
            jobs.forEach(
                    job -> election.schedule(SECONDLY).name(job).spread(true).start(fleet.work(job)));
        }
        fleet.at(30, old::closeAsync);
        fleet.runUntil(60);

        jobs.forEach(job -> assertThat(fleet.slotsOf(job)).isEqualTo(seconds(1, 59)));
        assertThat(jobs.stream()
                        .map(job -> fleet.runsOf(job).get(58).candidate())
                        .distinct())
                .containsExactlyInAnyOrder("a", "b", "c");
        assertThat(fleet.soon(old.jobs().list())).hasSize(12);
    }
}
