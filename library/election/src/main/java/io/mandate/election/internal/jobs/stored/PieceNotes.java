package io.mandate.election.internal.jobs.stored;

import io.mandate.election.JobProgress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of a {@link JobRecord} about the pieces of an exactly-once job.
 *
 * @param position how far the run in progress has got; empty until that run has noted it
 * @param lost the last slots that have lost pieces and were not dismissed, the latest first
 * @param handOvers the last unfinished slots whose runs have stopped between two pieces, the latest first
 */
public record PieceNotes(Optional<Position> position, List<JobProgress.Lost> lost, List<HandOvers> handOvers) {
    public static final PieceNotes NONE = new PieceNotes(Optional.empty(), List.of(), List.of());

    /** How many attempts of a slot have stopped for a hand-over. They have a number, but count towards no limit. */
    public record HandOvers(Instant slot, int count) {}

    /**
     * The position of a run among its pieces.
     *
     * @param done the pieces that the run has finished or skipped
     * @param piece the name of the piece that it is in; empty between pieces, and if the job keeps no such texts
     * @param since when that piece began; empty between pieces
     */
    public record Position(int done, String piece, Optional<Instant> since) {}

    public PieceNotes {
        lost = List.copyOf(lost);
        handOvers = List.copyOf(handOvers);
    }

    public PieceNotes at(Optional<Position> changed) {
        return new PieceNotes(changed, lost, handOvers);
    }

    /** Returns how many pieces a slot has lost. */
    public int lostIn(Instant slot) {
        return lost.stream()
                .filter(it -> it.slot().equals(slot))
                .mapToInt(JobProgress.Lost::pieces)
                .sum();
    }

    /** Sets how many pieces a slot has lost. A count of zero removes the slot. */
    public PieceNotes withLost(Instant slot, int pieces) {
        Stream<JobProgress.Lost> all = Stream.concat(
                Stream.of(new JobProgress.Lost(slot, pieces)).filter(it -> pieces > 0),
                lost.stream().filter(it -> !it.slot().equals(slot)));
        return new PieceNotes(position, all.limit(Unfinished.SLOTS_MAX).toList(), handOvers);
    }

    public int handOversOf(Instant slot) {
        return handOvers.stream()
                .filter(it -> it.slot.equals(slot))
                .mapToInt(HandOvers::count)
                .sum();
    }

    /** Sets how often a slot was handed over. A count of zero removes the slot. */
    public PieceNotes withHandOvers(Instant slot, int count) {
        Stream<HandOvers> all = Stream.concat(
                Stream.of(new HandOvers(slot, count)).filter(it -> count > 0),
                handOvers.stream().filter(it -> !it.slot.equals(slot)));
        return new PieceNotes(position, lost, all.limit(Unfinished.SLOTS_MAX).toList());
    }
}
