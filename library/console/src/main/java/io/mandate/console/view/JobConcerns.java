package io.mandate.console.view;

import io.mandate.election.JobProgress;
import io.mandate.election.JobStatus;
import io.mandate.election.UnfinishedSlots;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What an operator must know about a job beyond its last result. The console and the command judge by it alike.
 *
 * @apiNote For integrations.
 */
public record JobConcerns(JobStatus status, JobProgress progress, UnfinishedSlots unfinished) {
    /** Returns whether some partitions are paused while others are not. */
    public boolean isPartlyPaused() {
        return !status.paused() && progress.pausedPartitions() > 0;
    }

    /**
     * Returns whether a slot is left to finish. A slot that was handed over counts until it goes on. A slot that a
     * later success has {@linkplain JobProgress#unfinishedSince made good} does not count.
     */
    public boolean owesSlot() {
        return progress.failedSlots() > 0
                || (progress.runs().isEmpty() && unfinished.slots().stream().anyMatch(slot -> !isGivenUp(slot)));
    }

    /** A request that has not reached all partitions has no next attempt either, but is still open. */
    public boolean isGivenUp(UnfinishedSlots.Slot slot) {
        return slot.nextAttempt().isEmpty() && !progress.openRequest().equals(Optional.of(slot.slot()));
    }

    /** Returns the latest slot that was given up. */
    public Optional<Instant> givenUpSlot() {
        return unfinished.slots().stream()
                .filter(this::isGivenUp)
                .map(UnfinishedSlots.Slot::slot)
                .findFirst();
    }

    /** Returns how many pieces the runs in progress have done. */
    public int piecesDone() {
        return progress.runs().stream()
                .mapToInt(JobProgress.Running::piecesDone)
                .sum();
    }

    /** Returns the runs in progress in the order in which they become slow. Among equals, those that work are first. */
    public List<JobProgress.Running> runsByUrgency() {
        return progress.runs().stream()
                .sorted(Comparator.comparing(
                                (JobProgress.Running run) -> run.slowAt().orElse(Instant.MAX))
                        .thenComparing(JobProgress.Running::waits))
                .toList();
    }
}
