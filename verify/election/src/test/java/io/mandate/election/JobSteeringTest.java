package io.mandate.election;

import static io.mandate.election.VirtualFleet.HOURLY;
import static io.mandate.election.VirtualFleet.SECONDLY;
import static io.mandate.election.VirtualFleet.START;
import static io.mandate.election.VirtualFleet.seconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Seeing, steering and bounding jobs. */
@Timeout(60)
class JobSteeringTest {
    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    private final Election leader = fleet.join("leader");
    private final Jobs jobs = fleet.join("operator").jobs();

    @Test
    void theStoreHasTheLastRunTheLastSuccessAndTheNextSlot() {
        leader.schedule(Schedule.cron("*/10 * * * * *", ZoneId.of("UTC")))
                .name("mail")
                .start((term, slot) -> {
                    fleet.slowWork("mail", Duration.ofSeconds(2)).run(term, slot);
                    if (fleet.runs.size() == 2) {
                        throw new IOException("no route");
                    }
                });
        fleet.runUntil(25);

        JobStatus status = fleet.soon(jobs.list()).get(0);
        JobRun last = status.lastRun().orElseThrow();
        assertThat(status.schedule()).isEqualTo("cron */10 * * * * * UTC");
        assertThat(status.nextSlot()).contains(START.plusSeconds(30));
        assertThat(status.lastSuccess().orElseThrow()).isBetween(START.plusSeconds(12), START.plusSeconds(13));
        assertThat(List.of(status.runs(), status.failures(), status.skips())).containsExactly(2L, 1L, 0L);
        assertThat(List.of(last.result(), last.candidate(), last.failure()))
                .containsExactly(JobRun.Result.FAILED, "leader", "java.io.IOException: no route");
        assertThat(last.duration().orElseThrow().toSeconds()).isEqualTo(2);
    }

    @Test
    void aPauseOutlivesAFailoverAndItsSlotsAreCountedAndNotCaughtUp() {
        for (Election election : List.of(leader, fleet.join("follower"))) {
            election.schedule(SECONDLY).missedRuns(MissedRuns.CATCH_UP).start(fleet.work("mail"));
        }
        fleet.time.runFor(Duration.ofMillis(10_500));
        assertThat(fleet.soon(jobs.pause("")).paused()).isTrue();
        fleet.process(fleet.runs.get(0).candidate()).kill();
        fleet.time.runFor(Duration.ofSeconds(90));
        assertThat(fleet.soon(jobs.resume("")).nextSlot()).isEmpty();
        fleet.runUntil(111);

        assertThat(fleet.slotsOf("mail"))
                .isEqualTo(Stream.concat(seconds(1, 10).stream(), seconds(101, 110).stream())
                        .toList());
        assertThat(fleet.soon(jobs.status("")).skips()).isEqualTo(90);
        assertThat(fleet.log.of("schedule-skipped")).isNotEmpty().allMatch(line -> line.endsWith("reason=PAUSED"));
    }

    @Test
    void aRequestedRunComesOnceAlsoOfAPausedJobThatOnlyAFollowerHas() {
        leader.runInEveryTerm(term -> {});
        fleet.runUntil(1);
        fleet.start(fleet.join("follower"), "bill", HOURLY);
        fleet.runUntil(5);
        fleet.soon(jobs.pause("bill"));
        assertThat(fleet.soon(jobs.runNow("bill")).runRequested()).isTrue();
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(100);
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(101);

        assertThat(fleet.slotsOf("bill")).containsExactly(5L, 100L);
        assertThat(fleet.soon(jobs.status("bill")).nextSlot()).contains(START.plusSeconds(3_600));
    }

    /** A leader writes the job's record first, and its listing afterwards. */
    @Test
    void aRequestThatComesBeforeTheListingIsHeardAtOnce() {
        VirtualScheduler process = fleet.process("slow");
        LeaseStore store = fleet.store.client(process);
        String listing = new JobKeys("shop", "bill").listing();
        LeaseStore neverLists = (LeaseStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LeaseStore.class},
                (proxy, method, arguments) -> method.getName().equals("compareAndSet") && listing.equals(arguments[0])
                        ? new CompletableFuture<>()
                        : method.invoke(store, arguments));
        ElectionBuilder slow = process.election(neverLists, 1).name("shop").executor(new VirtualExecutor(process));
        fleet.start(fleet.join(slow), "bill", HOURLY);
        fleet.runUntil(5);

        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(6);

        assertThat(fleet.slotsOf("bill")).containsExactly(5L);
    }

    @Test
    void aRunThatTakesFarLongerThanEarlierOnesIsShownAndLoggedAsSlow() {
        leader.schedule(HOURLY)
                .name("mail")
                .start((term, slot) -> fleet.slowWork("mail", Duration.ofSeconds(fleet.runs.isEmpty() ? 100 : 500))
                        .run(term, slot));
        List<CompletableFuture<JobProgress>> seen = new ArrayList<>();
        fleet.at(
                7_200 + 355,
                () -> assertThat(fleet.log.of("scheduled-run-slow")).isEmpty());
        fleet.at(7_200 + 365, () -> seen.add(jobs.progress("mail")));
        fleet.runUntil(8_000);

        JobProgress.Running run = seen.get(0).join().runs().get(0);
        assertThat(List.of(run.isSlowAt(START.plusSeconds(7_555)), run.isSlowAt(START.plusSeconds(7_565))))
                .containsExactly(false, true);
        assertThat(seen.get(0).join().unfinishedSince()).contains(START.plusSeconds(7_200));
        assertThat(fleet.log.of("scheduled-run-slow")).hasSize(1);
    }

    @Test
    void neitherALateRunNorOneNightsHangRaisesTheTimeAfterWhichARunIsSlow() {
        long day = 86_400;
        leader.schedule(Schedule.fixedRate(Duration.ofDays(1)))
                .name("mail")
                .missedRuns(MissedRuns.CATCH_UP)
                .start((term, slot) -> fleet.slowWork("mail", Duration.ofSeconds(fleet.runs.size() % 2 == 1 ? 900 : 10))
                        .run(term, slot));
        fleet.at(10, () -> jobs.pause("mail"));
        fleet.at(day + 20_000, () -> jobs.resumeAndCatchUp("mail"));
        fleet.runUntil(4 * day + 1_000);

        assertThat(fleet.log.of("scheduled-run-slow")).hasSize(2);
    }

    @Test
    void aSlotThatHasSucceededByARetryIsNoMeasureOfTheUsualTime() {
        leader.schedule(HOURLY).name("mail").failedRuns(FailedRuns.RETRY).startRuns(run -> {
            if (run.attempt() < 12) {
                throw new IOException("no route");
            }
        });
        fleet.runUntil(7_000);

        assertThat(fleet.soon(jobs.status("mail")).lastSuccess()).isPresent();
        assertThat(fleet.soon(jobs.progress("mail")).usual()).isEmpty();
    }

    @Test
    void aForgottenJobIsUnknownAndTheRefusalNamesTheOthers() {
        fleet.start(leader, "mail", HOURLY);
        LeaderSchedule old = fleet.start(leader, "old", HOURLY);
        fleet.runUntil(1);
        fleet.soon(old.closeAsync());
        fleet.soon(jobs.forget("old"));

        assertThatThrownBy(() -> fleet.soon(jobs.pause("old")))
                .hasCauseInstanceOf(NoSuchElementException.class)
                .hasMessageContaining("name one of [mail]");
    }

    @Test
    void aRunIsInterruptedAtItsTimeLimitAndRetriedUpToTheBound() {
        List<Boolean> interrupted = new ArrayList<>();
        leader.schedule(HOURLY)
                .timeLimit(Duration.ofSeconds(5))
                .failedRuns(FailedRuns.RETRY)
                .attemptsMax(3)
                .start((term, slot) -> {
                    fleet.slowWork("bill", Duration.ofMillis(5_500)).run(term, slot);
                    interrupted.add(Thread.interrupted());
                });
        fleet.runUntil(4_000);

        assertThat(interrupted).containsExactly(true, true, true);
        JobRun last = fleet.soon(jobs.status("")).lastRun().orElseThrow();
        assertThat(List.of(last.result(), last.attempt())).containsExactly(JobRun.Result.TIMED_OUT, 3);
    }

    @Test
    void aRetryOutlivesAHandOver() {
        for (Election election : List.of(leader, fleet.join("follower"))) {
            election.schedule(HOURLY).failedRuns(FailedRuns.RETRY).start((term, slot) -> {
                fleet.work("bill").run(term, slot);
                if (fleet.runs.size() == 1) {
                    election.closeAsync();
                    throw new IOException("no route");
                }
            });
        }
        fleet.runUntil(3_700);

        assertThat(fleet.slotsOf("bill")).containsExactly(3_600L, 3_600L);
    }

    @Test
    void aScheduleCampaignsOnlyWhenItIsReadyAndItsInitialDelayHasPassed() {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        LeaderSchedule schedule = leader.schedule(Schedule.fixedDelay(Duration.ofDays(1)))
                .notBefore(ready)
                .initialDelay(Duration.ofSeconds(10))
                .start(fleet.work("import"));
        fleet.runUntil(100);
        assertThat(schedule.health().waitsFor()).contains("ready");
        assertThat(fleet.store.entries("")).isEmpty();
        ready.complete(true);
        fleet.runUntil(200);

        assertThat(fleet.slotsOf("import")).containsExactly(110L);
    }

    @Test
    void aScheduleWhoseApplicationFailsToBecomeReadyIsClosed() {
        LeaderSchedule schedule = leader.schedule(SECONDLY)
                .notBefore(CompletableFuture.failedFuture(new IOException("no cache")))
                .start(fleet.work("mail"));
        fleet.runUntil(10);

        assertThat(schedule.health().state()).isEqualTo(ScheduleHealth.State.CLOSED);
        assertThat(fleet.log.of("schedule-not-started")).anyMatch(line -> line.contains("has failed"));
    }

    @Test
    void aScheduleThatIsSwitchedOffAsksTheStoreNothingAndCanBeClosed() {
        LeaderSchedule schedule = leader.schedule(SECONDLY).enabled(false).start(fleet.work("mail"));
        fleet.runUntil(100);

        assertThat(fleet.store.leases()).isEmpty();
        assertThat(fleet.store.entries("")).isEmpty();
        assertThat(schedule.health().waitsFor()).contains("switched off");
        fleet.soon(schedule.closeAsync());
    }

    @Test
    void boundsThatCannotWorkAreRefused() {
        Map<String, UnaryOperator<ScheduleBuilder>> wrong = Map.of(
                "late tolerance", builder -> builder.lateTolerance(Duration.ZERO),
                "time limit", builder -> builder.timeLimit(Duration.ZERO),
                "attempts", builder -> builder.attemptsMax(0),
                "initial delay", builder -> builder.initialDelay(Duration.ofSeconds(-1)),
                "no name", builder -> builder.spread(true));
        wrong.forEach((named, setting) -> assertThatThrownBy(
                        () -> setting.apply(leader.schedule(HOURLY)).start(fleet.work("")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(named));
    }
}
