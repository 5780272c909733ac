package io.mandate.election;

import static io.mandate.election.VirtualFleet.HOURLY;
import static io.mandate.election.VirtualFleet.START;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.MDC;

/** What becomes of a run that the library interrupts, at the drain timeout or at its time limit, in virtual time. */
class InterruptedRunTest {
    private static final long SLOT = 3_600;

    /** What work does about its interruption. */
    enum Manner {
        THROWS,
        RETURNS_EARLY,
        /** As a query does. */
        IGNORES_AND_COMMITS,
        /** As work does that catches the exception of a sleep. */
        SWALLOWS_AND_COMMITS
    }

    private final VirtualFleet fleet = new VirtualFleet();
    private final List<String> committed = new ArrayList<>();

    @AfterEach
    void close() {
        fleet.close();
    }

    /** The first attempt takes a minute. */
    private Election deploy(String instance, Manner manner, UnaryOperator<ScheduleBuilder> settings) {
        Election election = fleet.join(instance);
        settings.apply(election.schedule(HOURLY).name("bill")).startRuns(run -> {
            for (int tenths = 0; run.attempt() == 1 && tenths < 600; tenths++) {
                fleet.process(instance).stallHere(100_000_000);
                if (manner != Manner.IGNORES_AND_COMMITS && Thread.interrupted()) {
                    if (manner == Manner.THROWS) {
                        throw new InterruptedException();
                    } else if (manner == Manner.RETURNS_EARLY) {
                        return;
                    }
                    break;
                }
            }
            // As a guard does before the commit of a write that began before the interruption.
            run.term().requireValid(Duration.ZERO);
            committed.add(instance + " " + run.operationId());
        });
        return election;
    }

    private JobStatus replaceDuringTheRun(Manner manner, UnaryOperator<ScheduleBuilder> settings) {
        Election old = deploy("old", manner, settings);
        fleet.runUntil(1);
        Election next = deploy("new", manner, settings);
        fleet.at(SLOT + 1, old::closeAsync);
        fleet.runUntil(SLOT + 600);
        return fleet.soon(next.jobs().status("bill"));
    }

    @ParameterizedTest
    @CsvSource({
        "THROWS, CATCH_UP, NEXT_SLOT",
        "THROWS, LATEST, NEXT_SLOT",
        "THROWS, SKIP, RETRY",
        "RETURNS_EARLY, CATCH_UP, NEXT_SLOT"
    })
    void aRunThatADeploymentStopsIsRepeated(Manner manner, MissedRuns missed, FailedRuns failed) {
        replaceDuringTheRun(manner, job -> job.missedRuns(missed).failedRuns(failed));

        assertThat(committed).containsExactly("new job/bill/2026-01-01T01:00:00Z");
        assertThat(fleet.log.of("scheduled-run-failed")).isEmpty();
    }

    @Test
    void aRunThatADeploymentStopsIsLoggedAsSkippedIfThePolicyDoesNotRepeatIt() {
        JobStatus status = replaceDuringTheRun(Manner.THROWS, job -> job);

        assertThat(committed).isEmpty();
        assertThat(status.lastRun().orElseThrow().result()).isEqualTo(JobRun.Result.CUT_OFF);
        assertThat(status.skips()).isOne();
        assertThat(fleet.log.of("schedule-skipped")).singleElement().asString().contains("reason=CUT_OFF");
    }

    @ParameterizedTest
    @EnumSource(names = {"IGNORES_AND_COMMITS", "SWALLOWS_AND_COMMITS"})
    void aRunThatOutlastsTheDrainAndCommitsIsNotRepeated(Manner manner) {
        JobStatus status = replaceDuringTheRun(manner, job -> job.missedRuns(MissedRuns.CATCH_UP));

        assertThat(committed).containsExactly("old job/bill/2026-01-01T01:00:00Z");
        assertThat(status.lastRun().orElseThrow().result()).isEqualTo(JobRun.Result.SUCCEEDED);
    }

    @ParameterizedTest
    @EnumSource(Manner.class)
    void aRunPastItsTimeLimitIsRetriedOnlyIfThatHasEndedIt(Manner manner) {
        Election election =
                deploy("a", manner, job -> job.timeLimit(Duration.ofSeconds(5)).failedRuns(FailedRuns.RETRY));
        fleet.runUntil(SLOT + 600);

        JobRun last = fleet.soon(election.jobs().status("bill")).lastRun().orElseThrow();
        assertThat(committed).hasSize(1);
        assertThat(last.attempt()).isEqualTo(manner == Manner.THROWS || manner == Manner.RETURNS_EARLY ? 2 : 1);
        assertThat(last.result()).isEqualTo(JobRun.Result.SUCCEEDED);
    }

    @Test
    void aJobThatIsAlwaysBehindDoesNotPutOffAHandOverForEver() {
        fleet.join("light")
                .schedule(VirtualFleet.SECONDLY)
                .missedRuns(MissedRuns.LATEST)
                .start(fleet.slowWork("bill", Duration.ofMillis(2_500)));
        fleet.at(10, () -> fleet.start(fleet.join("heavy", builder -> builder.weight(2)), "", VirtualFleet.SECONDLY));
        fleet.runUntil(60);

        assertThat(fleet.runs).last().extracting(VirtualFleet.Run::candidate).isEqualTo("heavy");
    }

    @Test
    void jobsWithTheSameSlotHaveDifferentOperationIdsAndTheirOwnLogContext() {
        Election election = fleet.join("a");
        for (String job : List.of("bill", "remind")) {
            election.schedule(HOURLY)
                    .name(job)
                    .startRuns(run -> committed.add(
                            run.operationId() + " " + MDC.get("mandate.job") + " " + MDC.get("mandate.slot")));
        }
        fleet.runUntil(SLOT + 1);

        String slot = START.plusSeconds(SLOT).toString();
        assertThat(committed)
                .containsExactlyInAnyOrder(
                        "job/bill/" + slot + " bill " + slot, "job/remind/" + slot + " remind " + slot);
        assertThat(MDC.get("mandate.job")).isNull();
    }
}
