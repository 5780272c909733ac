package io.mandate.election.internal.time.cron;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The local times that a cron expression names. Five fields are read as crontab reads them, and six as Spring does: see
 * {@link io.mandate.election.Schedule#cron}. Immutable.
 */
final class CronFields {
    /**
     * The longest accepted expression. Even an expression that lists all seconds, minutes, hours and days is shorter.
     */
    private static final int EXPRESSION_CHARS_MAX = 1_000;

    private static final Map<String, String> MACROS = Map.of(
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *",
            "@monthly", "0 0 1 * *",
            "@weekly", "0 0 * * 0",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@hourly", "0 * * * *");

    private final String expression;
    private final BitSet seconds;
    private final BitSet minutes;
    private final BitSet hours;
    private final BitSet months;
    private final Predicate<LocalDate> days;
    private final boolean interval;

    private CronFields(String expression, List<String> fields, boolean crontab) {
        this.expression = expression;
        this.seconds = CronField.SECOND.parse(fields.get(0), crontab);
        this.minutes = CronField.MINUTE.parse(fields.get(1), crontab);
        this.hours = CronField.HOUR.parse(fields.get(2), crontab);
        this.months = CronField.MONTH.parse(fields.get(4), crontab);
        Predicate<LocalDate> ofMonth = CronDays.ofMonth(fields.get(3), crontab);
        Predicate<LocalDate> ofWeek = CronDays.ofWeek(fields.get(5), crontab);
        boolean either = crontab && isRestricted(fields.get(3)) && isRestricted(fields.get(5));
        this.days = either ? ofMonth.or(ofWeek) : ofMonth.and(ofWeek);
        this.interval = hours.cardinality() == 24
                || (minutes.cardinality() > 1
                        && (fields.get(1).contains("*") || fields.get(1).contains("/")));
    }

    static CronFields parse(String expression) {
        if (expression.length() > EXPRESSION_CHARS_MAX) {
            throw new IllegalArgumentException("a cron expression has " + expression.length()
                    + " characters, more than " + EXPRESSION_CHARS_MAX + ": use ranges and steps");
        }
        String text = expression.trim().toLowerCase(Locale.ROOT);
        List<String> fields =
                new ArrayList<>(List.of(MACROS.getOrDefault(text, text).split("\\s+", -1)));
        boolean crontab = fields.size() == 5;
        if (crontab) {
            fields.add(0, "0");
        } else if (fields.size() != 6) {
            throw new IllegalArgumentException("cron expression '" + expression + "' has " + fields.size()
                    + " fields: write minute, hour, day of month, month and day of week, optionally preceded by the"
                    + " second, or write one of " + new TreeSet<>(MACROS.keySet()));
        }
        return new CronFields(expression.trim().replaceAll("\\s+", " "), fields, crontab);
    }

    private static boolean isRestricted(String days) {
        return !days.startsWith("*") && !days.equals("?");
    }

    /** Whether the expression describes an interval, such as every 15 minutes, and not fixed times of the day. */
    boolean isInterval() {
        return interval;
    }

    /** Returns the first matching time that is not before {@code from}, on a day before the day of {@code horizon}. */
    Optional<LocalDateTime> firstFrom(LocalDateTime from, LocalDateTime horizon) {
        LocalTime earliest = from.toLocalTime();
        for (LocalDate day = from.toLocalDate(); day.isBefore(horizon.toLocalDate()); day = day.plusDays(1)) {
            if (months.get(day.getMonthValue()) && days.test(day)) {
                Optional<LocalTime> time = firstFrom(earliest);
                if (time.isPresent()) {
                    return time.map(day::atTime);
                }
            }
            earliest = LocalTime.MIDNIGHT;
        }
        return Optional.empty();
    }

    private Optional<LocalTime> firstFrom(LocalTime from) {
        for (int hour = hours.nextSetBit(from.getHour()); hour >= 0; hour = hours.nextSetBit(hour + 1)) {
            boolean sameHour = hour == from.getHour();
            int minute = minutes.nextSetBit(sameHour ? from.getMinute() : 0);
            for (; minute >= 0; minute = minutes.nextSetBit(minute + 1)) {
                int second = seconds.nextSetBit(sameHour && minute == from.getMinute() ? from.getSecond() : 0);
                if (second >= 0) {
                    return Optional.of(LocalTime.of(hour, minute, second));
                }
            }
        }
        return Optional.empty();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CronFields fields && fields.expression.equals(expression);
    }

    @Override
    public int hashCode() {
        return expression.hashCode();
    }

    @Override
    public String toString() {
        return expression;
    }
}
