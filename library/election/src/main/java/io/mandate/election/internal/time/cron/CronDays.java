package io.mandate.election.internal.time.cron;

import java.time.LocalDate;
import java.util.BitSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Parses the two fields of a cron expression that name days, with the forms that Spring has taken over from Quartz. */
final class CronDays {
    private static final int WEEKS_MAX = 5;

    private CronDays() {}

    /**
     * Parses the day-of-month field, given in lower case. Besides lists, ranges and steps it accepts {@code L},
     * {@code L-3}, {@code LW} and {@code 15W}.
     */
    static Predicate<LocalDate> ofMonth(String text, boolean crontab) {
        CronField field = CronField.DAY_OF_MONTH;
        return anyOf(text, part -> {
            if (part.equals("l") || part.startsWith("l-")) {
                int before = part.equals("l") ? 0 : field.digits(part.substring(2), 1, field.max() - 1);
                return day -> day.getDayOfMonth() == day.lengthOfMonth() - before;
            } else if (part.equals("lw")) {
                return day -> isWeekdayNearest(day, day.lengthOfMonth());
            } else if (part.endsWith("w")) {
                int wanted = field.number(part.substring(0, part.length() - 1));
                return day -> wanted <= day.lengthOfMonth() && isWeekdayNearest(day, wanted);
            }
            BitSet days = field.parse(part, crontab);
            return day -> days.get(day.getDayOfMonth());
        });
    }

    /**
     * Whether {@code day} is the weekday (Monday to Friday) that is nearest to {@code dayOfMonth} within the same
     * month.
     */
    private static boolean isWeekdayNearest(LocalDate day, int dayOfMonth) {
        int shift = switch (day.withDayOfMonth(dayOfMonth).getDayOfWeek()) {
            case SATURDAY -> dayOfMonth == 1 ? 2 : -1;
            case SUNDAY -> dayOfMonth == day.lengthOfMonth() ? -2 : 1;
            default -> 0;
        };
        return day.getDayOfMonth() == dayOfMonth + shift;
    }

    /**
     * Parses the day-of-week field, given in lower case. Besides lists, ranges and steps it accepts {@code friL} and
     * {@code fri#2}.
     */
    static Predicate<LocalDate> ofWeek(String text, boolean crontab) {
        CronField field = CronField.DAY_OF_WEEK;
        return anyOf(text, part -> {
            int hash = part.indexOf('#');
            if (hash >= 0) {
                int wanted = field.number(part.substring(0, hash));
                int week = field.digits(part.substring(hash + 1), 1, WEEKS_MAX);
                return day -> is(day, wanted) && (day.getDayOfMonth() + 6) / 7 == week;
            } else if (part.endsWith("l")) {
                int wanted = field.number(part.substring(0, part.length() - 1));
                return day -> is(day, wanted) && day.getDayOfMonth() + 7 > day.lengthOfMonth();
            }
            BitSet days = field.parse(part, crontab);
            return day -> days.get(day.getDayOfWeek().getValue()) || (days.get(0) && is(day, 0));
        });
    }

    /** Whether a date falls on this day of the week. Both 0 and 7 mean Sunday. */
    private static boolean is(LocalDate day, int dayOfWeek) {
        return day.getDayOfWeek().getValue() % 7 == dayOfWeek % 7;
    }

    private static Predicate<LocalDate> anyOf(String text, Function<String, Predicate<LocalDate>> parse) {
        return Stream.of((text.equals("?") ? "*" : text).split(",", -1))
                .map(parse)
                .reduce(Predicate::or)
                .orElseThrow();
    }
}
