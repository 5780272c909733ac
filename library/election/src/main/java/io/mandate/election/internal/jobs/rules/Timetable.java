package io.mandate.election.internal.jobs.rules;

import io.mandate.election.Schedule;
import io.mandate.election.internal.jobs.stored.JobRecord.Progress;
import io.mandate.election.internal.jobs.stored.JobRecord.Stretch;
import io.mandate.election.internal.jobs.stored.Times;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Computes the slots (due times) of a job across schedule changes and pauses. It gives first the outstanding slots of
 * each {@link Stretch}, and then the slots of the current schedule. Pure and immutable.
 *
 * <p>A stretch is a past period with the schedule that applied in it. If a job is paused while older slots are still
 * outstanding, the pause becomes a stretch without slots. A job keeps 32 stretches; beyond that, the slots of the
 * oldest are skipped.
 */
final class Timetable {
    /** Later than any time that a clock shows or a record holds. */
    static final Instant NEVER = Instant.ofEpochSecond(1_000_000_000_000L);

    private final Schedule present;
    private final Progress progress;
    private final List<Stretch> stretches;
    /** The function from a time to the next slot, for each stretch. */
    private final List<UnaryOperator<Instant>> slots;

    Timetable(Schedule present, Progress progress) {
        this.present = present;
        this.progress = progress;
        this.stretches = progress.stretches();
        this.slots = stretches.stream().map(this::slotsOf).toList();
    }

    private UnaryOperator<Instant> slotsOf(Stretch stretch) {
        return stretch.schedule().equals(ScheduleText.of(present))
                ? this::ofPresent
                : ScheduleText.slotsOf(stretch.schedule()).orElse(after -> NEVER);
    }

    private Instant ofPresent(Instant after) {
        return present instanceof Schedule.FixedDelay ? NEVER : present.next(after, after);
    }

    /**
     * Returns the first slot after a time, or {@link #NEVER}. It ignores the next run of a fixed delay, which only
     * {@link #next} returns.
     */
    Instant slotAfter(Instant after) {
        Instant from = after;
        for (int i = 0; i < stretches.size(); i++) {
            Instant slot = slots.get(i).apply(from);
            if (!slot.isAfter(stretches.get(i).until())) {
                return slot;
            }
            from = Times.later(from, stretches.get(i).until());
        }
        return ofPresent(from);
    }

    /**
     * Returns when the next run is due. A fixed delay has exactly one next slot, however late that slot is, so it never
     * misses slots.
     */
    Instant next() {
        Instant slot = slotAfter(progress.through());
        if (!slot.equals(NEVER) || !(present instanceof Schedule.FixedDelay fixed)) {
            return slot;
        }
        Progress tidy = tidied();
        return Times.later(tidy.idleSince(), tidy.through()).plus(fixed.delay());
    }

    /** Returns the progress without the leading stretches that have no slots left. */
    Progress tidied() {
        Instant slot = slotAfter(progress.through());
        int over = 0;
        while (over < stretches.size() && stretches.get(over).until().isBefore(slot)) {
            over++;
        }
        if (over == 0) {
            return progress;
        }
        Instant until = stretches.get(over - 1).until();
        // A fixed delay goes on counting from the last run, but is not due before it came into force.
        Instant through = over == stretches.size() && present instanceof Schedule.FixedDelay fixed
                ? until.minus(fixed.delay())
                : until;
        return progress.from(Times.later(progress.through(), through), progress.idleSince())
                .withStretches(stretches.subList(over, stretches.size()));
    }

    /** Returns the progress without the slots that are later than {@code after} and not later than {@code through}. */
    Progress without(Instant after, Instant through) {
        List<Stretch> left = new ArrayList<>();
        stretches.stream().filter(each -> each.until().isBefore(after)).forEach(left::add);
        String cut = stretches.stream()
                .filter(each -> !each.until().isBefore(after))
                .findFirst()
                .map(Stretch::schedule)
                .orElseGet(() -> ScheduleText.of(present));
        left.add(new Stretch(cut, after));
        left.add(new Stretch(ScheduleText.NONE, through));
        stretches.stream().filter(each -> each.until().isAfter(through)).forEach(left::add);
        return new Timetable(present, progress.withStretches(left)).tidied();
    }
}
