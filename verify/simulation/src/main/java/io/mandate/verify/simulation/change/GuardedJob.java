package io.mandate.verify.simulation.change;

import io.mandate.election.Election;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.Term;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** A job that writes each slot to a resource of its own, and the judge of its slots. Slots are seconds of the seed. */
final class GuardedJob {
    private static final long PERIOD_SECONDS = 2;

    /**
     * Without faults, so late a slot may be in a change. A follower takes some seconds to request a hand-over. After
     * the death of a mover, its lease has to end and the move is made again.
     */
    private static final long LATE_SECONDS_MAX = 10;

    private final Scene scene;
    private final MissedRuns missed;
    private final Resource resource;
    private final long firstSecond;
    /** The term that has last run each slot to its end. */
    private final NavigableMap<Long, Term> done = new TreeMap<>();

    private final Set<Long> written = new HashSet<>();
    /** How often the log has said of each slot that its end was not recorded, less its repetitions. */
    private final Map<Long, Integer> unfinished = new HashMap<>();

    private final Set<Long> excused = new HashSet<>();
    private boolean repeatsAllowed;
    /** A process whose clock was ahead has run slots that others repeat only when their time has come. */
    private long repeatableThrough = Long.MIN_VALUE;

    private long lastSlot;
    private long lastRunNanos;
    private long runBeforeLastNanos;

    GuardedJob(Scene scene, MissedRuns missed, boolean once) {
        this.scene = scene;
        this.missed = missed;
        this.resource = new Resource(missed.name(), scene, once);
        this.firstSecond =
                new VirtualScheduler(scene.time(), "clock").now().wallTime().getEpochSecond();
    }

    Resource resource() {
        return resource;
    }

    ScheduleBuilder describe(Election election) {
        return election.schedule(Schedule.fixedRate(Duration.ofSeconds(PERIOD_SECONDS)))
                .name(missed.name())
                .missedRuns(missed);
    }

    void run(Instance instance, Term term, Instant due) {
        long slot = slotOf(due);
        if (resource.write(instance, term, "slot-" + slot) && !written.add(slot) && resource.keepsOperations()) {
            violated("Once", "has written slot " + slot + " twice");
        }
        lastSlot = slot;
        runBeforeLastNanos = lastRunNanos;
        lastRunNanos = scene.time().nanos();
        Term before = done.put(slot, term);
        if (before == null) {
            long late = scene.time().nanos() / Scene.SECOND - slot;
            if (scene.quiet()
                    && !repeatsAllowed
                    && late > LATE_SECONDS_MAX * (scene.counts().containsKey(FailedMoves.DEATHS) ? 3 : 1)) {
                violated("Progress", "runs slot " + slot + " after " + late + " s, without any fault");
            }
        } else if (missed == MissedRuns.CATCH_UP
                && !before.equals(term)
                && unfinished.getOrDefault(slot, 0) > 0
                && (repeatsAllowed || !scene.quiet())) {
            unfinished.merge(slot, -1, Integer::sum);
        } else if (before.candidate().equals(term.candidate())) {
            violated("Own slot", "runs slot " + slot + " in " + term + ", and has run it in " + before);
        } else if (repeatsAllowed || slot <= repeatableThrough) {
            scene.count("slots repeated without a move or after a store was rolled back");
        } else {
            violated("Slot twice", "runs slot " + slot + " in " + term + ", after " + before);
        }
    }

    private long slotOf(Instant due) {
        return due.getEpochSecond() - firstSecond;
    }

    void loggedAsUnfinished(Instant due) {
        unfinished.merge(slotOf(due), 1, Integer::sum);
    }

    void loggedAsSkipped(Instant first, Instant last) {
        if (missed == MissedRuns.SKIP && !scene.quiet()) {
            excuse(slotOf(first), slotOf(last));
        }
    }

    private void excuse(long first, long last) {
        for (long slot = first; slot <= last; slot++) {
            excused.add(slot);
        }
    }

    /** The store may not show any more what has run, so slots may run again until {@link #settled}. */
    void allowRepeats() {
        repeatsAllowed = true;
    }

    /**
     * Whether the job has caught up with this time. That takes two runs: the first may have been claimed before, in a
     * history of the store that is lost.
     */
    boolean hasRunAfter(long nanos) {
        return runBeforeLastNanos > nanos && lastSlot * Scene.SECOND > nanos;
    }

    /**
     * Judges the slots since the last call.
     *
     * @param forgotten whether the job's records may be lost, so that nobody knows which slots are due
     */
    void settled(boolean forgotten) {
        boolean mayLose = repeatsAllowed && (forgotten || missed == MissedRuns.SKIP);
        for (long slot = done.firstKey(); slot < done.lastKey(); slot += PERIOD_SECONDS) {
            if (!done.containsKey(slot) && excused.add(slot) && !mayLose) {
                violated("Slot lost", "has not written slot " + slot);
            }
        }
        if (repeatsAllowed) {
            repeatableThrough = done.lastKey();
        }
        repeatsAllowed = false;
    }

    private void violated(String invariant, String what) {
        scene.violations().add(invariant + ": " + missed + " " + what);
    }
}
