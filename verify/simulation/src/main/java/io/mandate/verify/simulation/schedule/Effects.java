package io.mandate.verify.simulation.schedule;

import io.mandate.verify.simulation.schedule.Settings.Times;
import io.mandate.verify.simulation.shared.Violations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the work of one job has done in a {@link RolloutSimulation}, and the judge of that. It reads no record of the
 * library: which schedules may be in force follows from which instances have lived, and which have run the job. Times
 * are milliseconds since the start.
 */
final class Effects {
    /** For clocks that differ, and for a request that takes effect after its sender's end. */
    private static final long MARGIN = 3_000;

    /** The time for which one instance has had the job. */
    static final class Life {
        private final Times times;
        private final long from;
        private long until = Long.MAX_VALUE - MARGIN;

        private Life(Times times, long from) {
            this.times = times;
            this.from = from;
        }

        void ends(long now) {
            until = Math.min(until, now);
        }
    }

    private record Begin(Times times, long at) {}

    private final String job;
    private final Violations violations;
    private final List<Life> lives = new ArrayList<>();
    private final List<Begin> begins = new ArrayList<>();
    /** When the work of each slot has last committed. */
    private final Map<Long, Long> committed = new HashMap<>();
    /** Seconds whose slots need no effect. */
    private final Set<Long> excused = new HashSet<>();

    Effects(String job, Violations violations) {
        this.job = job;
        this.violations = violations;
    }

    Life lifeBegins(Times times, long now) {
        Life life = new Life(times, now);
        lives.add(life);
        return life;
    }

    /** A run begins in a valid term, so its schedule is in force. */
    void began(Times times, long slot, long now) {
        boolean wholeSecond = slot % 1_000 == 0;
        if (mayBeInForce(slot).stream()
                .noneMatch(each -> each.isDelay() || (wholeSecond && each.hasSlot(slot / 1_000)))) {
            violations.add("Past: " + job + " runs for " + slot + " ms, which is no slot of " + mayBeInForce(slot));
        }
        begins.add(new Begin(times, now));
    }

    /** The schedule of an instance may be in force from its start until, after its end, another one runs the job. */
    private List<Times> mayBeInForce(long at) {
        return lives.stream()
                .filter(life -> life.from - MARGIN <= at)
                .filter(life -> begins.stream()
                        .noneMatch(
                                run -> run.times != life.times && run.at > life.until + MARGIN && run.at < at - MARGIN))
                .map(life -> life.times)
                .distinct()
                .toList();
    }

    /** Returns when the slot has committed before; null if it has not. */
    @Nullable
    Long commit(long slot, long now) {
        return committed.put(slot, now);
    }

    /** The slots of this time need no effect: the work has failed, an operator has paused it, or the log names them. */
    void excuse(long first, long last) {
        for (long second = Math.floorDiv(first + 999, 1_000); second * 1_000 <= last; second++) {
            excused.add(second);
        }
    }

    /** Checks each slot that all schedules have which may be in force then, from the first run until a time. */
    void check(long until) {
        if (begins.isEmpty()) {
            violations.add("Lost: " + job + " has never run");
            return;
        }
        for (long second = begins.getFirst().at / 1_000 + 1; second * 1_000 <= until; second++) {
            long slot = second;
            if (!committed.containsKey(slot * 1_000)
                    && !excused.contains(slot)
                    && mayBeInForce(slot * 1_000).stream().allMatch(each -> each.hasSlot(slot))) {
                violations.add("Lost: the slot of " + job + " at " + slot + " s has had no effect");
            }
        }
        if (begins.getLast().at < until - 60_000) {
            violations.add("Progress: " + job + " does not run any more");
        }
    }
}
