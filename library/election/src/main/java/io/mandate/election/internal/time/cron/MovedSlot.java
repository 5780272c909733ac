package io.mandate.election.internal.time.cron;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The one slot of a date, while a change of a job's time of day or of its zone has moved it across the present. The
 * date would get both slots if the former one is past, and neither if the new one is. Pure.
 */
public record MovedSlot(Instant former, Instant present) {
    /** More than the two times of one date can lie apart, in any zones. */
    public static final Duration DISTANCE_MAX = Duration.ofDays(3);

    /**
     * Returns the latest date's slot that a change at this time moves; empty if the schedules agree on what is past.
     */
    public static Optional<MovedSlot> at(Instant change, Cron former, Cron present) {
        return Stream.of(1, 0, -1)
                .map(LocalDate.ofInstant(change, ZoneOffset.UTC)::plusDays)
                .flatMap(date ->
                        onlySlot(former, date)
                                .flatMap(was -> onlySlot(present, date).map(is -> new MovedSlot(was, is)))
                                .stream())
                .filter(moved -> moved.former.isAfter(change) != moved.present.isAfter(change))
                .findFirst();
    }

    /** Whether a schedule's next slot is the only one of its date. */
    public static boolean isDaily(Cron cron, Instant now) {
        return onlySlot(cron, LocalDate.ofInstant(cron.apply(now), cron.zone())).isPresent();
    }

    private static Optional<Instant> onlySlot(Cron cron, LocalDate date) {
        Instant end = date.plusDays(1).atStartOfDay(cron.zone()).toInstant();
        Instant first = cron.apply(date.atStartOfDay(cron.zone()).toInstant().minusSeconds(1));
        return Optional.of(first)
                .filter(slot -> slot.isBefore(end) && !cron.apply(slot).isBefore(end));
    }
}
