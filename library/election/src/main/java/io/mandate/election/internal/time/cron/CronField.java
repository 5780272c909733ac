package io.mandate.election.internal.time.cron;

import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One field of a cron expression, such as the minute or the month. It parses lists, ranges and steps into the set of
 * matching values.
 *
 * @param names the names that may replace the numbers from 1 on, such as {@code jan}
 */
record CronField(String what, int min, int max, List<String> names) {
    static final CronField SECOND = new CronField("second", 0, 59, List.of());
    static final CronField MINUTE = new CronField("minute", 0, 59, List.of());
    static final CronField HOUR = new CronField("hour", 0, 23, List.of());
    static final CronField DAY_OF_MONTH = new CronField("day of the month", 1, 31, List.of());
    static final CronField MONTH = new CronField(
            "month",
            1,
            12,
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"));
    static final CronField DAY_OF_WEEK =
            new CronField("day of the week", 0, 7, List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun"));

    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    /**
     * Parses a comma-separated list of values, ranges and steps, and returns the matching numbers.
     *
     * @param text the field, in lower case
     * @param crontab true for crontab's syntax with five fields; false for Spring's syntax with six
     */
    BitSet parse(String text, boolean crontab) {
        BitSet values = new BitSet();
        for (String part : text.split(",", -1)) {
            String[] stepped = part.split("/", -1);
            if (stepped.length > 2) {
                throw refused(part);
            }
            // Spring accepts a step that is larger than the range, which then matches only the first value.
            int step = stepped.length == 2 ? digits(stepped[1], 1, crontab ? max : Integer.MAX_VALUE) : 1;
            int[] range = range(stepped[0], stepped.length == 2, crontab);
            for (int value = range[0]; value <= range[1]; value += step) {
                values.set(value);
            }
        }
        return values;
    }

    private int[] range(String text, boolean stepped, boolean crontab) {
        boolean ofWeek = equals(DAY_OF_WEEK);
        if (text.equals("*")) {
            // Crontab's week begins on Sunday, and Spring's on Monday.
            return new int[] {ofWeek && !crontab ? 1 : min, max};
        }
        String[] ends = text.split("-", -1);
        int from = number(ends[0]);
        int to = ends.length == 2 ? number(ends[1]) : stepped ? max : from;
        if (ofWeek && from == max && (ends.length == 2 || (crontab && ends[0].equals("sun")))) {
            // Sunday counts as 0, and not as 7, at the start of a range. In crontab, so does "sun" at the start of a
            // step.
            from = 0;
            to = ends.length == 2 || !stepped ? to % max : to;
        }
        if (ends.length > 2 || to < from) {
            throw refused(text);
        }
        return new int[] {from, to};
    }

    /** A single value, by its digits or its name. */
    int number(String text) {
        return names.contains(text) ? names.indexOf(text) + 1 : digits(text, min, max);
    }

    int digits(String text, int least, int most) {
        int value = NUMBER.matcher(text).matches() ? Integer.parseInt(text) : -1;
        if (value < least || value > most) {
            throw refused(text);
        }
        return value;
    }

    private IllegalArgumentException refused(String text) {
        return new IllegalArgumentException("'" + text + "' is no " + what + ": numbers from " + min + " to " + max
                + ", as *, a, a-b, a,b, or with /step");
    }
}
