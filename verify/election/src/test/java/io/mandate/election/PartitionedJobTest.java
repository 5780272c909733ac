package io.mandate.election;

import static io.mandate.election.VirtualFleet.SECONDLY;
import static io.mandate.election.VirtualFleet.START;
import static io.mandate.election.VirtualFleet.seconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.job.JobPartition;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.testkit.SimulatedStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job whose partitions run on all instances, in virtual time. */
class PartitionedJobTest {
    private static final Schedule MINUTELY = Schedule.fixedRate(Duration.ofMinutes(1));

    @AutoClose
    private final VirtualFleet fleet = new VirtualFleet();

    private final Jobs jobs = fleet.join("operator").jobs();

    private static ScheduleBuilder bill(Election election, Schedule schedule, int count) {
        return election.schedule(schedule).name("bill").partitions(count).missedRuns(MissedRuns.CATCH_UP);
    }

    private void note(Run run) throws Exception {
        fleet.work(run.job()).run(run.term(), run.slot());
    }

    private Election deploy(String instance, Schedule schedule, int count) {
        Election election = fleet.join(instance);
        bill(election, schedule, count).startRuns(this::note);
        return election;
    }

    private List<List<Long>> slotsOfPartitions(int count) {
        return IntStream.range(0, count)
                .mapToObj(index -> fleet.slotsOf(new JobPartition("bill", index, count).name()))
                .toList();
    }

    private Map<String, Long> sharesAt(long second) {
        fleet.runUntil(second + 1);
        return fleet.runs.stream()
                .filter(run -> run.slot().equals(START.plusSeconds(second)))
                .collect(Collectors.groupingBy(VirtualFleet.Run::candidate, Collectors.counting()));
    }

    @Test
    void instancesThatComeAndGoShareThePartitionsEvenlyAndEachSlotRunsOnce() {
        Election a = deploy("a", SECONDLY, 12);
        assertThat(sharesAt(5)).isEqualTo(Map.of("a", 12L));
        deploy("b", SECONDLY, 12);
        deploy("c", SECONDLY, 12);
        assertThat(sharesAt(10)).isEqualTo(Map.of("a", 4L, "b", 4L, "c", 4L));
        fleet.soon(a.closeAsync());
        assertThat(sharesAt(15)).isEqualTo(Map.of("b", 6L, "c", 6L));
        fleet.time.runFor(Duration.ofMillis(500));
        fleet.process("b").kill();
        assertThat(sharesAt(30)).isEqualTo(Map.of("c", 12L));

        assertThat(slotsOfPartitions(12))
                .allSatisfy(slots -> assertThat(slots).startsWith(seconds(1, 30).toArray(Long[]::new)));
    }

    @Test
    void aPartitionThatMovesFinishesARunOfAnyLength() {
        bill(fleet.join("a"), MINUTELY, 2).missedRuns(MissedRuns.SKIP).startRuns(run -> {
            fleet.process("a")
                    .stallHere(Duration.ofSeconds(run.slot().equals(START.plusSeconds(60)) ? 50 : 0)
                            .toNanos());
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            note(run);
        });
        fleet.at(62, () -> deploy("b", MINUTELY, 2));

        assertThat(sharesAt(120)).isEqualTo(Map.of("a", 1L, "b", 1L));
        assertThat(slotsOfPartitions(2)).containsOnly(List.of(60L, 120L));
    }

    @Test
    void operatorsSeeAndSteerOneJobInWhichAFailingPartitionHoldsUpNoOther() {
        boolean[] fails = {true};
        bill(fleet.join("a"), MINUTELY, 3).startRuns(run -> {
            if (fails[0] && JobPartition.of(run).index() == 1) {
                throw new IOException("no paper");
            }
            note(run);
        });
        fleet.runUntil(125);

        JobStatus whole = fleet.soon(jobs.list()).get(0);
        assertThat(fleet.soon(jobs.list())).containsExactly(fleet.soon(jobs.status("bill")));
        assertThat(List.of(whole.runs(), whole.failures())).containsExactly(6L, 2L);
        assertThat(whole.lastRun().orElseThrow().failure()).contains("no paper");
        assertThat(whole.lastSuccess()).isEmpty();
        assertThat(fleet.soon(jobs.partitions("bill")))
                .extracting(JobStatus::failures)
                .containsExactly(0L, 2L, 0L);
        assertThat(fleet.soon(jobs.history("bill"))).hasSize(6);

        fails[0] = false;
        assertThat(fleet.soon(jobs.pause("bill")).paused()).isTrue();
        fleet.soon(jobs.retry("bill", START.plusSeconds(60)));
        fleet.runUntil(190);
        fleet.soon(jobs.runNow("bill"));
        fleet.runUntil(200);
        fleet.soon(jobs.resume("bill"));
        fleet.runUntil(245);

        assertThat(slotsOfPartitions(3))
                .containsExactly(
                        List.of(60L, 120L, 190L, 240L), List.of(60L, 190L, 240L), List.of(60L, 120L, 190L, 240L));
        assertThat(fleet.soon(jobs.unfinished("bill")).slots())
                .extracting(UnfinishedSlots.Slot::slot)
                .containsExactly(START.plusSeconds(120));
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "4, 1", "2, 3"})
    void anotherCountRunsNothingUntilThePauseAndOnlyAfterTheResume(int before, int after) {
        Election old = deploy("old", MINUTELY, before);
        fleet.runUntil(65);
        assertThatThrownBy(() -> fleet.soon(jobs.checkPartitions("bill", after)))
                .hasCauseInstanceOf(IllegalStateException.class)
                .hasMessageContaining("pause the job between two slots");
        Election next = deploy("new", MINUTELY, after);
        fleet.runUntil(125);

        fleet.soon(jobs.pause("bill"));
        fleet.soon(jobs.checkPartitions("bill", after));
        fleet.runUntil(135);
        assertThatThrownBy(() -> fleet.soon(jobs.resume("bill"))).hasMessageContaining("finish the deployment");
        fleet.soon(old.closeAsync());
        fleet.runUntil(140);
        fleet.soon(jobs.resume("bill"));
        fleet.runUntil(245);

        assertThat(slotsOfPartitions(before)).containsOnly(List.of(60L, 120L));
        assertThat(slotsOfPartitions(after)).containsOnly(List.of(180L, 240L));
        assertThat(fleet.soon(jobs.partitions("bill"))).hasSize(after == 1 ? 0 : after);

        fleet.soon(jobs.pause("bill"));
        fleet.soon(next.closeAsync());
        fleet.soon(jobs.forget("bill"));
        assertThat(fleet.soon(jobs.list())).isEmpty();
    }

    @Test
    void aResumeDoesNotTakeTheKeysOfADeadInstanceForTheDeployment() {
        deploy("old", MINUTELY, 2).runInEveryTerm(term -> {});
        fleet.runUntil(5);
        fleet.soon(jobs.pause("bill"));
        deploy("new", MINUTELY, 1);
        fleet.runUntil(10);
        fleet.process("old").kill();

        assertThatThrownBy(() -> fleet.soon(jobs.resume("bill"))).hasMessageContaining("try again in some seconds");
        fleet.runUntil(20);
        fleet.soon(jobs.resume("bill"));

        assertThat(sharesAt(60)).isEqualTo(Map.of("new", 1L));
    }

    @Test
    void aLeaderThatHasSleptThroughAPauseSkipsItsSlot() {
        bill(fleet.join("a", builder -> builder.ttl(Duration.ofMinutes(1))), MINUTELY, 1)
                .startRuns(this::note);
        fleet.runUntil(59);
        fleet.process("a").pause(Duration.ofSeconds(5).toNanos());
        fleet.store.stallWatches(Duration.ofSeconds(10));
        fleet.soon(jobs.pause("bill"));
        fleet.runUntil(61);
        fleet.soon(jobs.resume("bill"));
        fleet.runUntil(125);

        assertThat(slotsOfPartitions(1)).containsOnly(List.of(120L));
    }

    @Test
    void aCountCannotChangeWhileItOwesASlot() {
        Election old = deploy("old", MINUTELY, 2);
        fleet.runUntil(30);
        fleet.soon(old.closeAsync());
        fleet.runUntil(70);
        fleet.soon(jobs.pause("bill"));

        assertThatThrownBy(() -> fleet.soon(jobs.checkPartitions("bill", 3)))
                .hasMessageContaining("'bill~0of2' has not finished the slot " + START.plusSeconds(60));
        assertThatThrownBy(() -> fleet.soon(jobs.resume("bill"))).hasMessageContaining("start an instance first");
    }

    @Test
    void ofTwoCountsThatBeginTogetherOneRuns() {
        deploy("a", SECONDLY, 2);
        deploy("b", SECONDLY, 3);
        fleet.runUntil(10);

        assertThat(fleet.runs.stream()
                        .map(run -> JobPartition.named(run.job()).count())
                        .distinct())
                .hasSize(1);
        assertThat(fleet.log.of("schedule-has-other-partitions")).isNotEmpty();
    }

    @Test
    void partitionsMoveToAnotherStoreWithTheirElection() {
        SimulatedStore second = new SimulatedStore(fleet.time, 2);
        Election old = deploy("old", SECONDLY, 3);
        fleet.runUntil(10);

        fleet.soon(fleet.on(second, "mover")
                .move("there")
                .from(fleet.store.client(fleet.process("mover")))
                .runAsync());
        bill(fleet.join(fleet.on(second, "new")), SECONDLY, 3).startRuns(this::note);

        assertThat(sharesAt(30)).isEqualTo(Map.of("new", 3L));
        assertThat(slotsOfPartitions(3))
                .allSatisfy(slots -> assertThat(slots).startsWith(seconds(1, 30).toArray(Long[]::new)));
        fleet.soon(old.closeAsync());
    }

    @Test
    void aPartitionOwnsTheKeysOfAWorkloadsPartition() {
        PartitionedWorkload workload = PartitionedWorkload.of(fleet.store.client(fleet.process("a")), "orders", 16);
        assertThat(IntStream.range(0, 100))
                .allMatch(key -> new JobPartition("bill", workload.partitionOf("" + key), 16).owns(key));
    }

    @ParameterizedTest
    @CsvSource({"bill, 0, 1 to 256", "bill, 257, 1 to 256", "'', 2, needs a name", "bill~0of2, 2, needs a name"})
    void aCountHasBoundsAndNeedsAName(String name, int count, String remedy) {
        assertThatThrownBy(
                        () -> bill(fleet.join("a"), SECONDLY, count).name(name).startRuns(this::note))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(remedy);
    }
}
