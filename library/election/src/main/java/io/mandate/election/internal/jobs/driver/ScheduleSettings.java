package io.mandate.election.internal.jobs.driver;

import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.elections.candidate.ElectionOptions;
import io.mandate.election.internal.elections.queue.Names;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.machine.JobSpec;
import io.mandate.election.internal.jobs.rules.JobPolicy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The settings of a schedule, validated.
 *
 * @param timeLimit the time limit of one run; empty for none
 * @param initialDelay counts from when {@code ready} has completed
 * @param partitions 1 for a job without partitions, and for a single partition
 * @param partitionsAtOnce the most runs of its partitions that work at once
 * @param whole empty unless these are the settings of a single partition
 */
public record ScheduleSettings(
        JobKeys keys,
        JobPolicy policy,
        Optional<Duration> timeLimit,
        Duration initialDelay,
        CompletionStage<?> ready,
        boolean enabled,
        boolean spread,
        int partitions,
        int partitionsAtOnce,
        Optional<Whole> whole) {
    /**
     * What a partition shares with the other partitions of its job on one candidate.
     *
     * @param forgotten called on the loop if the partition's record is gone
     */
    public record Whole(RunPlaces places, Runnable forgotten) {}

    private static final Duration TIME_LIMIT_MIN = Duration.ofMillis(1);

    public ScheduleSettings {
        timeLimit.ifPresent(limit -> ElectionOptions.requireDuration("a time limit", limit, TIME_LIMIT_MIN));
        ElectionOptions.requireDuration("an initial delay", initialDelay, Duration.ZERO);
        if (partitionsAtOnce < 1) {
            throw new IllegalArgumentException("with " + partitionsAtOnce + " partitions at once, job '" + keys.name()
                    + "' could not run: choose at least 1");
        }
        if (spread && keys.name().isEmpty()) {
            throw new IllegalArgumentException(
                    "a schedule of election " + keys.election() + " is spread, and has no name: give it one");
        }
        PartitionName last = new PartitionName(keys.name(), Math.max(0, partitions - 1), partitions);
        if (partitions > 1) {
            if (keys.name().isEmpty() || PartitionName.of(keys.name()).count() > 1) {
                throw new IllegalArgumentException("a schedule of election " + keys.election() + " has partitions, so"
                        + " it needs a name that does not look like a partition's name, such as bill~3of16");
            }
            Names.requireElection(new JobKeys(keys.election(), last.text()).spreadElection());
        }
    }

    String name() {
        return keys.name();
    }

    JobKeys keysOf(int partition) {
        return new JobKeys(keys.election(), new PartitionName(name(), partition, partitions).text());
    }

    /** Returns the settings of one partition, which is opened when the whole job is ready. */
    ScheduleSettings ofPartition(int index, Whole of) {
        return new ScheduleSettings(
                keysOf(index),
                policy,
                timeLimit,
                Duration.ZERO,
                CompletableFuture.completedFuture(true),
                true,
                true,
                1,
                partitionsAtOnce,
                Optional.of(of));
    }

    JobSpec spec() {
        return new JobSpec(
                name(), keys.record(), keys.slot(), policy, initialDelay, enabled, spread, whole.isPresent());
    }

    /** Whether the schedule campaigns as soon as it is started: it is enabled and ready, and has no initial delay. */
    boolean isReadyAtOnce() {
        CompletableFuture<?> now = ready.toCompletableFuture();
        return enabled && initialDelay.isZero() && now.isDone() && !now.isCompletedExceptionally();
    }
}
