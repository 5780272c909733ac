package io.mandate.election.internal.time.cron;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * A cron expression in a time zone: maps the local times of the expression to instants, also where the zone's clocks
 * change. Immutable.
 */
public record Cron(CronFields fields, ZoneId zone) implements UnaryOperator<Instant> {
    /**
     * How many years ahead a matching day is searched for. Every date falls on every day of the week within 40 years,
     * even the 29th of February around 2100.
     */
    private static final int YEARS_MAX = 41;

    /**
     * Parses an expression.
     *
     * @throws IllegalArgumentException if the expression is malformed, or no day matches it
     */
    public static Cron parse(String expression, ZoneId zone) {
        CronFields fields = CronFields.parse(expression);
        LocalDateTime from = LocalDateTime.ofEpochSecond(0, 0, ZoneOffset.UTC);
        if (fields.firstFrom(from, from.plusYears(YEARS_MAX)).isEmpty()) {
            throw new IllegalArgumentException("no day matches the cron expression '" + expression + "' within "
                    + YEARS_MAX + " years: check the day of the month and the month");
        }
        return new Cron(fields, Objects.requireNonNull(zone, "zone"));
    }

    /**
     * Returns the first slot after {@code lastSlot}. It searches from one change of the zone's clocks to the next,
     * because the zone's offset is constant between two changes.
     */
    @Override
    public Instant apply(Instant lastSlot) {
        ZoneRules rules = zone.getRules();
        ZoneOffset offset = rules.getOffset(lastSlot);
        LocalDateTime from = LocalDateTime.ofEpochSecond(lastSlot.getEpochSecond() + 1, 0, offset);
        LocalDateTime horizon = from.plusYears(YEARS_MAX);
        ZoneOffsetTransition change = rules.nextTransition(lastSlot);
        while (true) {
            LocalDateTime time =
                    fields.firstFrom(afterRepeatedTimes(from, offset), horizon).orElse(horizon);
            if (change == null || time.isBefore(change.getDateTimeBefore())) {
                return time.toInstant(offset);
            }
            if (!fields.isInterval() && time.isBefore(change.getDateTimeAfter())) {
                return change.getInstant(); // The clocks skip this time.
            }
            offset = change.getOffsetAfter();
            from = change.getDateTimeAfter();
            change = rules.nextTransition(change.getInstant());
        }
    }

    /**
     * Skips the second occurrence of times that the clocks show twice, because a job at a time of day has had its slot
     * at the first occurrence.
     */
    private LocalDateTime afterRepeatedTimes(LocalDateTime from, ZoneOffset offset) {
        ZoneOffsetTransition around =
                fields.isInterval() ? null : zone.getRules().getTransition(from);
        return around != null && around.isOverlap() && offset.equals(around.getOffsetAfter())
                ? around.getDateTimeBefore()
                : from;
    }

    @Override
    public String toString() {
        return "cron " + fields + " " + zone;
    }
}
