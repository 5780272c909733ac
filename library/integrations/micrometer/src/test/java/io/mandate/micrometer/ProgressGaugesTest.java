package io.mandate.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.ElectionMonitor.Job;
import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProgressGaugesTest {
    private static final Job FIRST = new Job("shop", "bill~0of2");
    private static final Job SECOND = new Job("shop", "bill~1of2");
    private static final List<String> GAUGES =
            List.of("unfinished", "usual", "slow", "failed.slots", "pieces.undismissed", "paused.partitions");
    private static final JobProgress IDLE = new JobProgress(
            List.of(), Optional.empty(), Optional.empty(), 0, List.of(), List.of(), Optional.empty(), 0);

    private final MockClock clock = new MockClock();
    private final Instant start = Instant.ofEpochMilli(clock.wallTime());
    private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    private final RuntimeMeters meters = new RuntimeMeters(registry, Tags.empty());

    @Test
    void aJobThatHasNeverRunReportsZerosAndNoNaN() {
        report(FIRST, IDLE);

        assertThat(GAUGES).allSatisfy(name -> assertThat(gauge(name)).isZero());
        assertThat(lostPieces()).isZero();
    }

    @Test
    void aHungRunAgesAndBecomesSlowWithoutAFurtherEvent() {
        report(FIRST, running(Duration.ofMinutes(2), start.plusSeconds(420)));
        report(SECOND, IDLE);

        clock.addSeconds(419);
        assertThat(gauge("slow")).isZero();
        clock.addSeconds(1);
        assertThat(gauge("slow")).isOne();
        assertThat(gauge("unfinished")).isEqualTo(420);
        assertThat(gauge("usual")).isEqualTo(120);

        report(FIRST, IDLE);
        assertThat(gauge("slow")).isZero();
        assertThat(gauge("unfinished")).isZero();
    }

    @Test
    void aSlotFromAClockThatIsAheadHasNoNegativeAge() {
        report(FIRST, undone(start.plusSeconds(5), 0, 0));

        assertThat(gauge("unfinished")).isZero();
    }

    @Test
    void partitionsAddTheirPiecesAndPausesButShareTheirSlots() {
        report(FIRST, undone(start.minusSeconds(60), 1, 3));
        report(SECOND, undone(start.minusSeconds(600), 2, 4));

        assertThat(gauge("unfinished")).isEqualTo(600);
        assertThat(gauge("failed.slots")).isEqualTo(2);
        assertThat(gauge("pieces.undismissed")).isEqualTo(7);
        assertThat(gauge("paused.partitions")).isEqualTo(2);
    }

    @Test
    void aPartitionTakesItsShareAlongAndTheLastOneRemovesTheGauges() {
        report(FIRST, undone(start, 1, 3));
        report(SECOND, undone(start, 1, 4));

        meters.jobClosed(SECOND);
        assertThat(gauge("pieces.undismissed")).isEqualTo(3);
        meters.jobClosed(FIRST);
        assertThat(Search.in(registry).tag("name", "bill").gauges()).isEmpty();
        report(SECOND, undone(start, 1, 4));
        assertThat(gauge("pieces.undismissed")).isEqualTo(4);
    }

    @Test
    void aDismissalClearsTheGaugeOfLostPiecesButNotTheirCounter() {
        report(FIRST, undone(start, 0, 2));
        meters.pieceLost(FIRST);
        meters.pieceLost(FIRST);
        report(FIRST, IDLE);

        assertThat(gauge("pieces.undismissed")).isZero();
        assertThat(lostPieces()).isEqualTo(2);
    }

    /** Reports a record as the library does: first its status, and then its progress. */
    private void report(Job job, JobProgress progress) {
        meters.jobChanged(
                job,
                new JobStatus(
                        job.name(),
                        "every PT24H",
                        progress.pausedPartitions() > 0,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        0,
                        0,
                        0));
        meters.jobProgressed(job, progress);
    }

    private JobProgress running(Duration usual, Instant slowAt) {
        JobRun run = new JobRun(start, false, 1, "a", start, Optional.empty(), JobRun.Result.RUNNING, "");
        JobProgress.Running running =
                new JobProgress.Running(FIRST.name(), run, false, 0, "mail", Optional.of(start), Optional.of(slowAt));
        return new JobProgress(
                List.of(running), Optional.of(usual), Optional.of(start), 0, List.of(), List.of(), Optional.empty(), 0);
    }

    /** Returns the progress of a paused partition with an unfinished slot. */
    private static JobProgress undone(Instant slot, int failedSlots, int lostPieces) {
        List<JobProgress.Lost> lost = List.of(new JobProgress.Lost(slot, lostPieces));
        return new JobProgress(
                List.of(), Optional.empty(), Optional.of(slot), failedSlots, List.of(), lost, Optional.empty(), 1);
    }

    private double gauge(String name) {
        return registry.get(JobMeters.PREFIX + name)
                .tags("election", "shop", "name", "bill")
                .gauge()
                .value();
    }

    private double lostPieces() {
        return registry.get(JobMeters.PREFIX + "pieces.lost").counter().count();
    }
}
