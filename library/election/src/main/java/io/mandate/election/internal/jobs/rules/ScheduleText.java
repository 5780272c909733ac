package io.mandate.election.internal.jobs.rules;

import io.mandate.election.Schedule;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.time.cron.Cron;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Converts a schedule to and from the description in a job's stored record, such as {@code every PT1M}. Operators read
 * the text, and a leader with a changed schedule parses it to find the slots that are still due under the old schedule.
 *
 * <p>The text of a framework's schedule, or of a very long cron expression, cannot be parsed back. A change of such a
 * schedule is detected by the stored next slot, and only that slot stays due.
 */
public final class ScheduleText {
    /** The schedule text for a period in which the job has no slots. */
    static final String NONE = "none";

    private static final String RATE = "every ";
    private static final String CRON = "cron ";
    private static final String DELAY = " after each run";
    private static final String SINGLE = "at ";

    private ScheduleText() {}

    public static String of(Schedule schedule) {
        if (schedule instanceof Schedule.FixedRate rate) {
            return RATE + rate.period();
        }
        return schedule instanceof Schedule.FixedDelay fixed
                ? fixed.delay() + DELAY
                : JobRecordText.field(schedule.toString());
    }

    static boolean isDelay(String text) {
        return text.endsWith(DELAY);
    }

    /** Returns the text of a schedule with one slot. */
    static String only(Instant slot) {
        return SINGLE + slot;
    }

    /**
     * Returns the function from a time to the next slot. It is empty if the text does not determine the slots: for a
     * fixed delay, for the schedule of a framework, and for an expression that was too long for the record.
     */
    static Optional<UnaryOperator<Instant>> slotsOf(String text) {
        try {
            if (text.startsWith(RATE)) {
                Schedule rate = Schedule.fixedRate(Duration.parse(text.substring(RATE.length())));
                return Optional.of(after -> rate.next(after, after));
            } else if (text.startsWith(SINGLE)) {
                Instant slot = Instant.parse(text.substring(SINGLE.length()));
                return Optional.of(after -> slot.isAfter(after) ? slot : Timetable.NEVER);
            }
            return cronOf(text).map(cron -> cron);
        } catch (DateTimeException | IllegalArgumentException ofAnotherRelease) {
            return Optional.empty();
        }
    }

    /** Returns the cron expression that a text has whole; empty for any other text. */
    static Optional<Cron> cronOf(String text) {
        if (!text.startsWith(CRON) || text.length() >= JobRecordText.TEXT_CHARS_MAX) {
            return Optional.empty();
        }
        try {
            int end = Math.max(text.lastIndexOf(' '), CRON.length());
            return Optional.of(Cron.parse(
                    text.substring(CRON.length(), end),
                    ZoneId.of(text.substring(end).strip())));
        } catch (DateTimeException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    /** Whether two texts differ at most in their last word, which is the zone of a cron expression. */
    static boolean differOnlyInZone(String one, String other) {
        return one.regionMatches(0, other, 0, one.lastIndexOf(' ') + 1)
                && one.lastIndexOf(' ') == other.lastIndexOf(' ');
    }
}
