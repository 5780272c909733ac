package io.mandate.election.internal.elections.runtime;

import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.internal.FacadeAccess;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Lets other packages create a {@link Schedule} from a function that computes the next due time, such as a framework's
 * trigger. The implementing class is not public. Thread-safe.
 */
public final class ScheduleAccess {
    private static final FacadeAccess<Schedule, UnaryOperator<Instant>> SCHEDULES =
            new FacadeAccess<>(ScheduleBuilder.class);

    private ScheduleAccess() {}

    /** Registers the two conversions. Called once, by the initialiser of {@link ScheduleBuilder}. */
    public static void install(
            Function<UnaryOperator<Instant>, Schedule> create, Function<Schedule, UnaryOperator<Instant>> behind) {
        SCHEDULES.install(create, behind);
    }

    /**
     * Returns a schedule that computes each due time by a function. The function must return a time later than its
     * argument, and must neither block nor throw.
     */
    public static Schedule of(UnaryOperator<Instant> slotAfter) {
        return SCHEDULES.create(slotAfter);
    }
}
