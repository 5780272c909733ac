package io.mandate.election.internal.runtime;

import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.internal.FacadeAccess;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Creates schedules from the functions of frameworks. Thread-safe. */
public final class ScheduleAccess {
    private static final FacadeAccess<Schedule, UnaryOperator<Instant>> SCHEDULES =
            new FacadeAccess<>(ScheduleBuilder.class);

    private ScheduleAccess() {}

    /** Called once, by the initialiser of {@link ScheduleBuilder}. */
    public static void install(
            Function<UnaryOperator<Instant>, Schedule> create, Function<Schedule, UnaryOperator<Instant>> behind) {
        SCHEDULES.install(create, behind);
    }

    /** A schedule by a function that returns a later time than it gets, at once, and never throws. */
    public static Schedule of(UnaryOperator<Instant> slotAfter) {
        return SCHEDULES.create(slotAfter);
    }
}
