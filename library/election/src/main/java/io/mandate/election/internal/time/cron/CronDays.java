package io.mandate.election.internal.time.cron;

import java.time.LocalDate;
import java.util.BitSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The two fields of a cron expression that name days, with the forms that Spring has taken over from Quartz. */
final class CronDays {
    private static final int WEEKS_MAX = 5;

    private CronDays() {}

    /** Also reads {@code L}, {@code L-3}, {@code LW} and {@code 15W}, in lower case. */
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

    /** The nearest weekday is in the same month. */
    private static boolean isWeekdayNearest(LocalDate day, int dayOfMonth) {
        int shift = switch (day.withDayOfMonth(dayOfMonth).getDayOfWeek()) {
            case SATURDAY -> dayOfMonth == 1 ? 2 : -1;
            case SUNDAY -> dayOfMonth == day.lengthOfMonth() ? -2 : 1;
            default -> 0;
        };
        return day.getDayOfMonth() == dayOfMonth + shift;
    }

    /** Also reads {@code friL} and {@code fri#2}, in lower case. */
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

    /** Sunday is 0 and 7. */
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
