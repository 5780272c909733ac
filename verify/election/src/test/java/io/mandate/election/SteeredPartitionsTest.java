package io.mandate.election;

import static io.mandate.election.VirtualFleet.HOURLY;
import static io.mandate.election.VirtualFleet.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.RunSignals;
import io.mandate.election.job.JobPartition;
import io.mandate.election.store.RefusedRequestException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator's requests to a job with partitions, in virtual time. */
class SteeredPartitionsTest {
    private static final Schedule MINUTELY = Schedule.fixedRate(Duration.ofMinutes(1));

    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    private final Jobs jobs = fleet.join("operator").jobs();
    private final Set<Integer> failing = new HashSet<>();
    private final List<String> attempts = new ArrayList<>();

    private Election deploy(String instance, Schedule schedule, int count) {
        Election election = fleet.join(instance);
        election.schedule(schedule)
                .name("bill")
                .partitions(count)
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY)
                .startRuns(run -> {
                    if (failing.contains(JobPartition.of(run).index())) {
                        throw new IOException("no tax rate");
                    }
                    fleet.work(run.job()).run(run.term(), run.slot());
                });
        return election;
    }

    private List<List<Long>> slots(int count) {
        return IntStream.range(0, count)
                .mapToObj(index -> fleet.slotsOf(new JobPartition("bill", index, count).name()))
                .toList();
    }

    private void assertRefused(CompletableFuture<?> request, String why) {
        assertThatThrownBy(() -> fleet.soon(request))
                .hasCauseInstanceOf(RefusedRequestException.class)
                .hasMessageContaining(why);
    }

    @Test
    void aRequestRetriesTheSlotThatWaitsInOnePartitionAndALaterOneAddsASlot() {
        deploy("a", HOURLY, 3);
        failing.add(1);
        fleet.runUntil(10);
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(200);
        assertThat(fleet.soon(jobs.progress("bill")).openRequest()).isPresent();
        fleet.soon(jobs.runNow("bill~0of3"));

        failing.clear();
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(201);
        assertThat(slots(3)).containsOnly(List.of(10L));

        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(202);
        assertThat(slots(3)).containsOnly(List.of(10L, 201L));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 6, 8, 10, 12, 16, 40})
    void aRequestDuringTheFirstStartFailsOrReachesAllPartitions(int millis) {
        deploy("a", HOURLY, 12);
        fleet.time.runFor(Duration.ofMillis(millis));
        CompletableFuture<JobStatus> request = jobs.runNow("bill");
        fleet.runUntil(30);

        assertThat(slots(12)).containsOnly(request.isCompletedExceptionally() ? List.of() : List.of(0L));
    }

    @Test
    void requestsThatCoincideAgreeOnOneSlot() {
        deploy("a", HOURLY, 3);
        Jobs other = fleet.join("other operator").jobs();
        fleet.runUntil(10);
        CompletableFuture<JobStatus> first = jobs.runNow("bill");
        fleet.time.runFor(Duration.ofMillis(1));
        fleet.soon(CompletableFuture.allOf(first, other.runNow("bill")));
        fleet.runUntil(20);

        assertThat(slots(3)).containsOnly(List.of(10L));
    }

    @ParameterizedTest
    @CsvSource({"true, 10/2", "false, 12/1"})
    void aRequestDuringARequestedRunHasItsSlotIfTheWorkCountsOnce(boolean countsOnce, String second) {
        fleet.join("a").schedule(HOURLY).name("bill").startRuns(run -> {
            if (countsOnce) {
                RunSignals.of(run).orElseThrow().countsOnce();
            }
            attempts.add(Duration.between(START, run.slot()).toSeconds() + "/" + run.attempt());
            fleet.slowWork("bill", Duration.ofSeconds(5)).run(run.term(), run.slot());
        });
        fleet.at(10, () -> jobs.runNow("bill"));
        fleet.at(12, () -> jobs.runNow("bill"));
        fleet.runUntil(30);

        assertThat(attempts).containsExactly("10/1", second);
    }

    @ParameterizedTest
    @CsvSource({"true, 10/2", "false, 12/1"})
    void aRequestDuringARunThatIsThenKilledHasItsSlotIfTheWorkCountsOnce(boolean countsOnce, String second) {
        for (String instance : List.of("a", "b")) {
            fleet.join(instance).schedule(HOURLY).name("bill").attemptsMax(1).startRuns(run -> {
                if (countsOnce) {
                    RunSignals.of(run).orElseThrow().countsOnce();
                }
                attempts.add(Duration.between(START, run.slot()).toSeconds() + "/" + run.attempt());
                fleet.slowWork("bill", Duration.ofSeconds(5)).run(run.term(), run.slot());
            });
        }
        fleet.at(10, () -> jobs.runNow("bill"));
        fleet.at(12, () -> jobs.runNow("bill"));
        fleet.at(13, () -> fleet.process(fleet.runs.get(0).candidate()).kill());
        fleet.runUntil(100);

        assertThat(attempts).containsExactly("10/1", second);
    }

    @Test
    void aRequestAndALostPieceOutlastAnOutageOfTheStoreAtTheEndOfTheRun() {
        fleet.join("a").schedule(HOURLY).name("bill").startRuns(run -> {
            RunSignals signals = RunSignals.of(run).orElseThrow();
            signals.countsOnce();
            if (run.attempt() == 1) {
                signals.pieces().lost("mail");
            }
            fleet.slowWork("bill", Duration.ofMillis(4_500)).run(run.term(), run.slot());
        });
        fleet.at(10, () -> jobs.runNow("bill"));
        fleet.at(12, () -> jobs.runNow("bill"));
        fleet.at(14, () -> fleet.store.goAway(Duration.ofSeconds(1)));
        fleet.runUntil(60);

        assertThat(fleet.slotsOf("bill")).containsOnly(10L);
        assertThat(fleet.soon(jobs.progress("bill")).lost()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 500, 1_000, 1_500, 2_000, 3_000, 5_000})
    void aShutdownWhileTheSlotIsClaimedStopsTheRunBetweenPieces(int microsAfterSlot) {
        Election election = fleet.join("a");
        election.schedule(MINUTELY).name("bill").startRuns(run -> {
            for (int piece = 0; piece < 100; piece++) {
                if (RunSignals.of(run).orElseThrow().yields()) {
                    throw new IOException("it makes way");
                }
                fleet.slowWork("bill", Duration.ofSeconds(1)).run(run.term(), run.slot());
            }
        });
        fleet.process("a").schedule((60_000_000L + microsAfterSlot) * 1_000, election::closeAsync);
        fleet.runUntil(200);

        assertThat(fleet.runs).hasSizeLessThan(30);
    }

    @Test
    void aRequestForTheJobRetriesTheSlotsOfSinglePartitionsAndAddsOneForTheOthers() {
        deploy("a", HOURLY, 3);
        failing.addAll(Set.of(1, 2));
        fleet.at(10, () -> jobs.runNow("bill~1of3"));
        fleet.at(20, () -> jobs.runNow("bill~2of3"));
        fleet.runUntil(200);
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(400);
        failing.clear();
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(401);

        assertThat(slots(3)).containsExactly(List.of(200L), List.of(10L), List.of(20L));
    }

    @Test
    void theSlotsThatALaggingPartitionHasNotReachedAreShown() {
        deploy("a", MINUTELY, 3);
        fleet.runUntil(70);
        fleet.soon(jobs.pause("bill~0of3"));
        fleet.runUntil(125);

        assertThat(fleet.soon(jobs.progress("bill")).behind())
                .containsExactly(new JobProgress.Behind(START.plusSeconds(120), 1));
    }

    @Test
    void dismissingAllIsRefusedWhileARunLivesAndNotAfterItsInstanceHasDied() {
        fleet.join("a")
                .schedule(MINUTELY)
                .name("bill")
                .partitions(2)
                .start(fleet.slowWork("bill", Duration.ofSeconds(100)));
        List<CompletableFuture<?>> refused = new ArrayList<>();
        fleet.at(70, () -> jobs.pause("bill"));
        fleet.at(75, () -> refused.add(jobs.dismissAll("bill")));
        fleet.at(80, () -> fleet.process("a").kill());
        fleet.runUntil(300);

        assertRefused(refused.get(0), "has a run of the slot");
        assertThat(fleet.soon(jobs.dismissAll("bill")).running()).isEmpty();
    }

    @Test
    void aResumeSeesAnInstanceWithoutPartitionsThatOnlyFollows() {
        deploy("old", MINUTELY, 2).schedule(HOURLY).name("other").start((term, slot) -> {});
        fleet.runUntil(70);
        fleet.soon(jobs.pause("bill"));
        deploy("new", MINUTELY, 1);
        fleet.runUntil(80);

        assertRefused(jobs.resume("bill"), "finish the deployment");
    }

    @Test
    void aSlotIsUnfinishedUntilItIsDismissedAlsoAfterItWasGivenUp() {
        deploy("a", MINUTELY, 2);
        failing.add(0);
        fleet.runUntil(100);
        assertThat(fleet.soon(jobs.progress("bill")).failedSlots()).isOne();
        fleet.runUntil(121);
        failing.clear();
        fleet.runUntil(200);
        JobProgress givenUp = fleet.soon(jobs.progress("bill"));
        assertThat(givenUp.unfinishedSince()).contains(START.plusSeconds(60));
        assertThat(givenUp.failedSlots()).isOne();

        assertThatThrownBy(() -> fleet.soon(jobs.dismiss("bill", START)))
                .hasMessageContaining("name one of [" + START.plusSeconds(60));
        fleet.soon(jobs.dismiss("bill", START.plusSeconds(60)));
        assertThat(fleet.soon(jobs.progress("bill")).unfinishedSince()).isEmpty();
        assertThat(fleet.soon(jobs.unfinished("bill")).slots()).isEmpty();
    }

    @Test
    void aJobWithoutRetriesHasNothingUnfinishedAfterALaterSuccess() {
        fleet.join("a").schedule(MINUTELY).name("poll").start((term, slot) -> {
            if (slot.equals(START.plusSeconds(60))) {
                throw new IOException("no route");
            }
        });
        fleet.runUntil(100);
        assertThat(fleet.soon(jobs.progress("poll")).failedSlots()).isOne();
        fleet.runUntil(130);
        assertThat(fleet.soon(jobs.progress("poll")).failedSlots()).isZero();
    }

    @Test
    void aFaultyReleaseIsLeftByDismissingItsSlotsAndNotByForgetting() {
        Election faulty = deploy("faulty", MINUTELY, 2);
        failing.add(1);
        fleet.runUntil(70);
        assertRefused(jobs.dismissAll("bill"), "pause it first");
        fleet.soon(jobs.pause("bill"));
        assertThatThrownBy(() -> fleet.soon(jobs.checkPartitions("bill", 1)))
                .hasMessageContaining("--dismiss-all")
                .hasMessageNotContaining("forget");
        assertRefused(jobs.forget("bill"), "has instances with 2 partitions");
        assertRefused(jobs.forget("bill~0of2"), "has instances with 2 partitions");

        fleet.soon(jobs.dismissAll("bill"));
        fleet.soon(jobs.checkPartitions("bill", 1));
        failing.clear();
        deploy("former", MINUTELY, 1);
        fleet.runUntil(190);
        assertRefused(jobs.resume("bill~0of2"), "finish the deployment");
        fleet.soon(faulty.closeAsync());
        fleet.runUntil(200);
        fleet.soon(jobs.resumeAndCatchUp("bill"));
        assertRefused(jobs.resume("bill~0of2"), "runs with no partitions");
        fleet.runUntil(245);

        assertThat(slots(2)).containsExactly(List.of(60L), List.of());
        assertThat(slots(1)).containsOnly(List.of(120L, 180L, 240L));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 3", "1, 4", "4, 1", "2, 3"})
    void catchingUpRunsEachSlotOfThePauseWithOneCountAlsoAfterARollback(int before, int after) {
        Election old = deploy("old", MINUTELY, before);
        fleet.runUntil(65);
        assertRefused(jobs.resumeAndCatchUp("bill"), "is not paused");
        Election next = changeCount(old, "new", after, 250);
        fleet.runUntil(305);
        changeCount(next, "old again", before, 490);
        fleet.runUntil(545);

        assertThat(fleet.runs.stream()
                        .collect(Collectors.groupingBy(
                                run -> Duration.between(START, run.slot()).toMinutes(),
                                TreeMap::new,
                                Collectors.summingInt(run -> 1)))
                        .values())
                .containsExactly(before, after, after, after, after, before, before, before, before);
    }

    private Election changeCount(Election old, String instance, int count, long resumeAt) {
        fleet.soon(jobs.pause("bill"));
        Election next = deploy(instance, MINUTELY, count);
        fleet.runUntil(resumeAt - 10);
        fleet.soon(old.closeAsync());
        fleet.runUntil(resumeAt);
        fleet.soon(jobs.resumeAndCatchUp("bill"));
        return next;
    }

    @Test
    void aJobDoesNotCatchUpAcrossAChangeOfItsTimes() {
        Election old = deploy("old", MINUTELY, 2);
        fleet.runUntil(65);
        fleet.soon(jobs.pause("bill"));
        fleet.soon(old.closeAsync());
        deploy("new", Schedule.fixedRate(Duration.ofSeconds(70)), 2);
        fleet.runUntil(200);

        assertRefused(jobs.resumeAndCatchUp("bill"), "resume it without catching up");
    }

    @Test
    void aReleaseWithoutPartitionsDoesNotCatchUpOnAForgottenJobsSlots() {
        Election first = deploy("first", MINUTELY, 1);
        fleet.runUntil(65);
        Election second = changeCount(first, "second", 2, 100);
        fleet.runUntil(185);
        fleet.soon(second.closeAsync());
        fleet.soon(jobs.forget("bill"));
        deploy("third", MINUTELY, 1);
        fleet.runUntil(245);

        assertThat(slots(1)).containsOnly(List.of(60L, 240L));
    }

    @Test
    void anInstanceThatHasSleptWhileItsJobWasForgottenRunsNothingBesideAnotherCount() {
        deploy("sleeper", MINUTELY, 2);
        fleet.runUntil(65);
        fleet.process("sleeper").pause(Duration.ofSeconds(100).toNanos());
        fleet.runUntil(100);
        fleet.soon(jobs.forget("bill"));
        deploy("new", MINUTELY, 3);
        fleet.runUntil(245);

        assertThat(slots(2)).containsOnly(List.of(60L));
        assertThat(slots(3)).containsOnly(List.of(120L, 180L, 240L));
    }

    @Test
    void anInstanceWithoutPartitionsThatHasSleptRepeatsNoSlotOfAForgottenCount() {
        deploy("sleeper", MINUTELY, 1);
        fleet.runUntil(65);
        fleet.process("sleeper").pause(Duration.ofSeconds(150).toNanos());
        fleet.runUntil(100);
        fleet.soon(jobs.forget("bill"));
        Election other = deploy("other", MINUTELY, 3);
        fleet.runUntil(185);
        fleet.soon(other.closeAsync());
        fleet.soon(jobs.forget("bill"));
        fleet.runUntil(245);

        assertThat(slots(3)).containsOnly(List.of(120L, 180L));
        assertThat(slots(1)).containsOnly(List.of(60L, 240L));
    }

    @Test
    void aSinglePausedPartitionShowsInTheProgressAndCatchesUpAlone() {
        deploy("a", MINUTELY, 3);
        fleet.runUntil(65);
        fleet.soon(jobs.pause("bill~1of3"));
        fleet.runUntil(200);
        assertThat(fleet.soon(jobs.progress("bill")).pausedPartitions()).isOne();
        fleet.soon(jobs.resumeAndCatchUp("bill"));
        fleet.runUntil(205);

        assertThat(slots(3)).containsOnly(List.of(60L, 120L, 180L));
    }
}
