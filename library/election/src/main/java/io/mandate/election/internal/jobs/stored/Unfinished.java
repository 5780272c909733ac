package io.mandate.election.internal.jobs.stored;

import io.mandate.election.JobRun;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of a {@link JobRecord} about slots that have begun and not succeeded, other than the schedule's current one.
 *
 * @param extras the slots that run again on an operator's behalf
 * @param givenUp the last slots that were given up, the latest first
 * @param givenUpCount how often a slot was given up
 * @param waits whether the run in progress waits for a permit
 * @param pieces the position of the run in progress, and the pieces that slots have lost
 */
public record Unfinished(List<Extra> extras, List<GivenUp> givenUp, long givenUpCount, Wait waits, PieceNotes pieces) {
    public static final Unfinished NONE = new Unfinished(List.of(), List.of(), 0, Wait.NONE, PieceNotes.NONE);

    /** The limit of the slots that are kept as given up, and of those that operators have asked to retry. */
    public static final int SLOTS_MAX = 10;

    /** Whether a run waits for a permit to use the pool, or among the partitions of its instance. */
    public enum Wait {
        NONE,
        /** The work has not begun, and will not begin until this mark is removed from the store. */
        BEFORE_WORK,
        WITHIN_WORK
    }

    /**
     * An extra slot: a run that an operator has requested, or a slot that an operator has retried. It runs between the
     * slots of the schedule, does not make them wait for its retries, and does not write the {@link SlotRecord}.
     *
     * @param requested true for a requested run; false for a retried slot of the schedule
     * @param asked when the operator asked for it. Only a pause that begins after this time stops its attempts
     */
    public record Extra(boolean requested, Instant asked, Repeat repeat) {
        boolean isOf(JobRun run) {
            return requested == run.requested() && repeat.slot().equals(run.slot());
        }
    }

    /** A slot that has no further attempt. */
    public record GivenUp(Instant slot, boolean requested, int attempts) {}

    public Unfinished {
        extras = List.copyOf(extras);
        givenUp = List.copyOf(givenUp);
    }

    public Optional<Extra> extraOf(JobRun run) {
        return extras.stream().filter(extra -> extra.isOf(run)).findFirst();
    }

    /** Returns a copy without the slot, whether the slot is an extra or was given up. */
    public Unfinished without(Instant slot, boolean requested) {
        return new Unfinished(
                extras.stream()
                        .filter(it ->
                                it.requested != requested || !it.repeat.slot().equals(slot))
                        .toList(),
                givenUp.stream()
                        .filter(it -> it.requested != requested || !it.slot.equals(slot))
                        .toList(),
                givenUpCount,
                waits,
                pieces);
    }

    public Unfinished with(Extra extra) {
        Unfinished rest = without(extra.repeat.slot(), extra.requested);
        return new Unfinished(
                Stream.concat(rest.extras.stream(), Stream.of(extra)).toList(),
                rest.givenUp,
                givenUpCount,
                waits,
                pieces);
    }

    public Unfinished with(GivenUp slot) {
        Unfinished rest = without(slot.slot, slot.requested);
        List<GivenUp> latest = Stream.concat(Stream.of(slot), rest.givenUp.stream())
                .limit(SLOTS_MAX)
                .toList();
        return new Unfinished(rest.extras, latest, givenUpCount + 1, waits, pieces);
    }

    public Unfinished with(Wait changed) {
        return new Unfinished(extras, givenUp, givenUpCount, changed, pieces);
    }

    public Unfinished with(PieceNotes changed) {
        return new Unfinished(extras, givenUp, givenUpCount, waits, changed);
    }

    /** Returns a copy without what the run in progress has noted. */
    public Unfinished withoutRun() {
        return with(Wait.NONE).with(pieces.at(Optional.empty()));
    }
}
