package io.mandate.verify.simulation.schedule;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.Term;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A job of the {@link ScheduleSimulation}: its settings, what has happened to its slots, and whether that keeps the
 * promise. Times are seconds from the change of the zone's clocks.
 */
final class SimulatedJob {
    private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");
    private static final Duration DELAY = Duration.ofSeconds(40);
    private static final int ATTEMPTS_MAX = 3;

    /** The schedules. Which slots they have is stated here once more, without the library. */
    enum Kind {
        INTERVAL(Schedule.cron("*/10 * * * * *", ZONE)),
        RATE(Schedule.fixedRate(Duration.ofSeconds(15))),
        /** In spring the clocks skip its time. In autumn they show it for the second time just after the change. */
        AFTER_TWO(Schedule.cron("20 0 2 * * *", ZONE)),
        /** In autumn the clocks show its time just before the change. */
        BEFORE_THREE(Schedule.cron("40 59 2 * * *", ZONE)),
        DELAYED(Schedule.fixedDelay(DELAY));

        @SuppressWarnings("ImmutableEnumChecker") // Schedules are immutable.
        private final Schedule schedule;

        Kind(Schedule schedule) {
            this.schedule = schedule;
        }

        boolean hasSlot(long second, boolean spring) {
            return switch (this) {
                case INTERVAL -> second % 10 == 0;
                case RATE -> second % 15 == 0;
                case AFTER_TWO -> spring && second == 0;
                case BEFORE_THREE -> second == (spring ? 0 : -20);
                case DELAYED -> false;
            };
        }
    }

    private final Kind kind;
    private final ScheduleSimulation simulation;
    private final MissedRuns missed;
    private final FailedRuns failed;
    private final Duration lateTolerance;
    private final NavigableMap<Instant, Integer> runs = new TreeMap<>();
    private final Set<Long> excused = new HashSet<>();
    private @Nullable Term atWork;
    private boolean stuckForGood;
    private boolean namedAsStuck;
    private long pausedSince = Long.MAX_VALUE;

    SimulatedJob(Kind kind, ScheduleSimulation simulation, RandomGenerator random, boolean defaults) {
        this.kind = kind;
        this.simulation = simulation;
        this.missed = defaults ? MissedRuns.SKIP : List.of(MissedRuns.values()).get(random.nextInt(3));
        this.failed = !defaults && random.nextInt(4) == 0 ? FailedRuns.RETRY : FailedRuns.NEXT_SLOT;
        this.lateTolerance = Duration.ofSeconds(!defaults && random.nextInt(3) == 0 ? 3 : 60);
    }

    ScheduleBuilder describe(Election election) {
        return election.schedule(kind.schedule)
                .name(toString())
                .missedRuns(missed)
                .failedRuns(failed)
                .lateTolerance(lateTolerance)
                .attemptsMax(ATTEMPTS_MAX);
    }

    /** Checks a run that begins. */
    void began(Term term, Instant slot) {
        long second = simulation.secondOf(slot);
        int attempt = runs.merge(slot, 1, Integer::sum);
        if (attempt > (missed == MissedRuns.SKIP && failed == FailedRuns.NEXT_SLOT ? 1 : ATTEMPTS_MAX)) {
            violated("J1", "has run " + attempt + " times for " + slot);
        }
        if (kind == Kind.DELAYED) {
            Instant before = runs.lowerKey(slot);
            if (before != null && slot.isBefore(before.plus(DELAY))) {
                violated("J3", "runs for " + slot + ", too soon after " + before);
            }
        } else if (!slot.equals(simulation.instantOf(second)) || !kind.hasSlot(second, simulation.isSpring())) {
            violated("J3", "runs for " + slot + ", which is none of its slots");
        }
        Term other = atWork;
        if (other != null
                && (other.candidate().equals(term.candidate())
                        || !other.remaining().isZero())) {
            violated("J4", "runs in " + term + " while it still runs in " + other);
        }
        if (second > pausedSince) {
            violated("J6", "runs for " + slot + " though it is paused");
        }
    }

    /** @param forGood whether the run outlasts the simulation */
    void takesTime(Term term, boolean forGood, Runnable wait) {
        atWork = term;
        stuckForGood = forGood;
        wait.run();
        atWork = null;
    }

    /** A run ends with its process. */
    void killed(String process) {
        if (atWork != null && atWork.candidate().equals(process)) {
            atWork = null;
            stuckForGood = false;
        }
    }

    /** Only the log of a run with a next slot says that it is stuck. */
    boolean canBeStuckForGood() {
        return kind == Kind.INTERVAL || kind == Kind.RATE;
    }

    void loggedAsStuck() {
        namedAsStuck = true;
    }

    /** The log has named these slots, or an operator has asked that they do not run. */
    void excuse(long first, long last) {
        LongStream.rangeClosed(first, last).forEach(excused::add);
    }

    /** @param second from when on no slot may run; {@link Long#MAX_VALUE} if it is not paused */
    void pausedSince(long second) {
        pausedSince = second;
    }

    /**
     * Checks the slots of a time for which the store has had the job.
     *
     * @param calm from when on nothing has kept an instance from running it
     */
    void check(long first, long calm, long last) {
        if (stuckForGood) {
            if (!namedAsStuck) {
                violated("J2", "is stuck, and the log does not say so");
            }
            return;
        }
        if (kind == Kind.DELAYED
                && (runs.isEmpty() || simulation.secondOf(runs.lastKey()) < calm - 2 * DELAY.toSeconds())) {
            violated("J5", "has not run for too long: " + runs.keySet());
        }
        boolean runsWhenLate =
                missed == MissedRuns.CATCH_UP || (missed == MissedRuns.SKIP && lateTolerance.toMinutes() > 0);
        for (long second = first; second <= last; second++) {
            if (kind.hasSlot(second, simulation.isSpring()) && !runs.containsKey(simulation.instantOf(second))) {
                if (!excused.contains(second)) {
                    violated(
                            "J2", "has not run for " + simulation.instantOf(second) + ", and the log does not say why");
                } else if (second >= calm && runsWhenLate) {
                    violated("J5", "has skipped " + simulation.instantOf(second) + " without any fault");
                }
            }
        }
    }

    int runs() {
        return runs.size();
    }

    private void violated(String invariant, String what) {
        simulation
                .violations()
                .add(invariant + ": " + this + " (" + missed + ", " + failed + ", " + lateTolerance + ") " + what);
    }

    @Override
    public String toString() {
        return kind.name();
    }
}
