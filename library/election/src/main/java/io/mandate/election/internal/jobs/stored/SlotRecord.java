package io.mandate.election.internal.jobs.stored;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The stored claim of a job's latest slot (due time). A leader writes it by compare-and-set before the work runs, so
 * that two leaders cannot both take the slot as new. A run that fails or is cut off may still be repeated, also by a
 * later leader. Times are by the wall clock of the leader that wrote them.
 *
 * @param slot when it was due
 * @param token the token of the term in which it ran
 * @param finished when the run returned; empty while it runs, if it never did, and for a job that repeats no aborted
 *     run
 */
public record SlotRecord(Instant slot, long token, Optional<Instant> finished) {
    private static final String NOT_YET = "-";

    /** The record as text, for the store. */
    public String text() {
        return slot + " " + token + " " + finished.map(Instant::toString).orElse(NOT_YET);
    }

    /**
     * Parses {@link #text}.
     *
     * @throws IllegalArgumentException if it is another text; the message names a remedy
     */
    public static SlotRecord parse(String text) {
        String[] fields = text.split(" ", -1);
        try {
            if (fields.length == 3) {
                return new SlotRecord(
                        Instant.parse(fields[0]),
                        Long.parseLong(fields[1]),
                        fields[2].equals(NOT_YET) ? Optional.empty() : Optional.of(Instant.parse(fields[2])));
            }
        } catch (DateTimeException | NumberFormatException unreadable) {
            throw foreign(text, unreadable);
        }
        throw foreign(text, null);
    }

    private static IllegalArgumentException foreign(String text, @Nullable Exception cause) {
        return new IllegalArgumentException(
                "the store's record of this schedule reads '" + text
                        + "', which is not a slot record: something else writes this key;"
                        + " delete it, or name the schedule "
                        + "differently",
                cause);
    }
}
