package io.mandate.verify.simulation.schedule;

import io.mandate.election.internal.jdbc.turns.Turns;
import io.mandate.election.internal.jdbc.turns.Turns.Advice;
import io.mandate.election.internal.jdbc.turns.Turns.Bounds;
import io.mandate.election.internal.jdbc.turns.Turns.Progress;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates runs that take {@link Turns} at one pool, and wait for each other within their transactions: for a lock
 * that one holds across its pieces, for the output of one, and for a row that a frozen leader has locked. All of them
 * would finish if there were no turns.
 *
 * <ul>
 *   <li><b>For ever</b>: each run finishes. Only runs whose waits the library cannot see are excused, if they fill the
 *       pool but for two connections.
 *   <li><b>Silent</b>: if runs are left waiting, a warning has said so since a turn last moved.
 *   <li><b>J8</b>: the holders exceed their share only after a stall, and leave two connections free, unless one of
 *       them holds a lock that another is known to wait for.
 * </ul>
 */
public final class TurnSimulation {
    private static final long SECOND = 1_000 * World.MILLI;
    private static final long TICK = SECOND / 4;

    /** No run works for this long without a step, so nothing can happen after such a silence. */
    private static final long SILENCE = 400 * SECOND;

    private static final String USUAL_TERM = "shop";
    private static final String TERM_OF_SUCCESSOR = "partition";

    /** A run, whose steps are tried at each tick until they return true. */
    private final class Runner implements Turns.Run<Runner> {
        final String name;
        final String term;
        final Deque<BooleanSupplier> steps = new ArrayDeque<>();
        Progress progress;
        boolean isQueued;
        boolean waitsForLock;
        long stepBeganNanos;

        Runner(String kind, String term, Progress progress) {
            this.name = kind + "-" + runners.size();
            this.term = term;
            this.progress = progress;
            runners.add(this);
            work(random.nextBoolean() ? 0 : random.nextLong(60 * SECOND));
        }

        Runner then(BooleanSupplier step) {
            steps.add(step);
            return this;
        }

        Runner act(Runnable action) {
            return then(() -> {
                action.run();
                return true;
            });
        }

        Runner work(long nanos) {
            return then(() -> time.nanos() - stepBeganNanos >= nanos);
        }

        Runner transaction(Consumer<Runner> body) {
            then(() -> takesTurn(this));
            body.accept(this);
            return act(() -> {
                turns.giveBack(this, time.nanos());
                moved();
            });
        }

        Runner pieces(int count) {
            for (int i = 0; i < count; i++) {
                transaction(run -> run.work(duration())).work(random.nextInt(4) == 0 ? duration() : 0);
            }
            return this;
        }

        Runner lock() {
            return then(() -> {
                owner = owner == null ? this : owner;
                waitsForLock = owner != this;
                return !waitsForLock;
            });
        }

        Runner unlock() {
            return act(() -> owner = null);
        }

        @Override
        public Object term() {
            return term;
        }

        @Override
        public boolean hasTerm() {
            return true;
        }

        @Override
        public int connections() {
            return 1;
        }

        @Override
        public boolean waitsFor(Runner other) {
            return isLockKnown && waitsForLock && owner == other;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final Violations violations;
    private final Turns<Runner> turns = new Turns<>();
    private final List<Runner> runners = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final int poolSize;
    private final Bounds bounds;
    private final boolean isLockKnown;
    private @Nullable Runner owner;
    private boolean hasOutput;
    private boolean isRowFrozen;

    /** How many runs may wait for something that the library cannot see. */
    private int hiddenWaits;

    private long lastStepNanos;
    private long movedNanos;
    private boolean hasStalled;
    private boolean hasWarned;

    /** @param seed determines all events */
    public TurnSimulation(long seed) {
        this(seed, Trace.OFF);
    }

    /** @param trace receives a line for each event */
    public TurnSimulation(long seed, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(time, trace);
        this.violations = new Violations(this.trace);
        this.poolSize = random.nextInt(2, 11);
        this.bounds = Bounds.ofPool(poolSize);
        this.isLockKnown = random.nextBoolean();
    }

    /** The result of a run. */
    public record Result(Outcome outcome) {
        @Nullable
        String violation() {
            return outcome.violation();
        }
    }

    public Result run() {
        violations.watch(this::simulate);
        return new Result(new Outcome(violations.all(), 0, 0, 0, counts));
    }

    private void simulate() {
        trace.event("all", "a pool of %d; the lock is %s", poolSize, isLockKnown ? "known" : "hidden");
        addRunners();
        while (!runners.isEmpty() && time.nanos() - lastStepNanos < SILENCE) {
            time.runUntil(time.nanos() + TICK);
            hasStalled |= !turns.holders().isEmpty() && time.nanos() - movedNanos >= Turns.STALL_NANOS;
            List<Runner> due = new ArrayList<>(runners);
            while (!due.isEmpty()) {
                advance(due.remove(random.nextInt(due.size())));
            }
        }
        checkAtEnd();
    }

    private void addRunners() {
        for (int i = random.nextInt(4); i > 0; i--) {
            whole("plain", run -> run.work(duration()));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            new Runner("pieces", USUAL_TERM, Progress.HAS_BEGUN).pieces(random.nextInt(1, 6));
        }
        if (random.nextBoolean()) {
            new Runner("locking", USUAL_TERM, Progress.HAS_BEGUN)
                    .pieces(random.nextInt(2))
                    .lock()
                    .pieces(random.nextInt(1, 6))
                    .unlock();
            int waiting =
                    waiters("needs-lock", run -> run.lock().work(duration()).unlock());
            hiddenWaits += isLockKnown ? 0 : waiting;
        }
        if (random.nextInt(3) == 0) {
            whole("producer", run -> run.work(duration())).act(() -> hasOutput = true);
            hiddenWaits += waiters("consumer", run -> run.then(() -> hasOutput));
        }
        if (random.nextInt(3) == 0) {
            isRowFrozen = true;
            new Runner("successor", TERM_OF_SUCCESSOR, Progress.NOT_BEGUN).transaction(run -> run.work(duration()));
            waiters("needs-row", run -> run.then(() -> !isRowFrozen));
        }
    }

    private Runner whole(String kind, Consumer<Runner> body) {
        return new Runner(kind, USUAL_TERM, Progress.NOT_BEGUN).transaction(body);
    }

    private int waiters(String kind, Consumer<Runner> body) {
        int count = random.nextInt(1, poolSize + 1);
        for (int i = 0; i < count; i++) {
            whole(kind, body);
        }
        return count;
    }

    private long duration() {
        return random.nextLong((random.nextInt(5) == 0 ? 120 : 3) * SECOND);
    }

    private void advance(Runner run) {
        while (!run.steps.isEmpty() && run.steps.element().getAsBoolean()) {
            run.steps.remove();
            run.stepBeganNanos = time.nanos();
            lastStepNanos = time.nanos();
        }
        if (run.steps.isEmpty()) {
            trace.event(run, "has finished");
            count("runs finished");
            turns.leave(run, time.nanos());
            runners.remove(run);
        }
    }

    private boolean takesTurn(Runner run) {
        if (!run.isQueued) {
            turns.ask(run, bounds, run.progress, time.nanos());
        }
        boolean isAwaited = turns.holders().stream().anyMatch(holder -> holder.waitsFor(run));
        Advice advice = turns.poll(run, time.nanos());
        run.isQueued = !advice.hasTurn();
        if (advice != Advice.WAIT) {
            trace.event(run, "%s; the holders are %s", advice, turns.holders());
            count(isAwaited ? "turns for a known lock" : "advice " + advice);
        }
        if (advice.hasTurn() || advice == Advice.LOOK) {
            isRowFrozen &= !run.term.equals(TERM_OF_SUCCESSOR);
            turns.hasLooked(run);
        }
        hasWarned |= advice == Advice.WARN;
        if (advice.hasTurn()) {
            run.progress = Progress.HAS_HAD_TURN;
            checkShare();
            moved();
        }
        return advice.hasTurn();
    }

    private void moved() {
        movedNanos = time.nanos();
        hasWarned = false;
    }

    private void checkShare() {
        List<Runner> holders = turns.holders();
        long counted = holders.stream()
                .filter(run -> holders.stream().noneMatch(other -> other.waitsFor(run)))
                .count();
        if (counted > (hasStalled ? Math.max(bounds.turns(), poolSize - 2) : bounds.turns())) {
            violations.add("J8: " + holders + " have connections of a pool of " + poolSize);
        }
    }

    private void checkAtEnd() {
        if (runners.isEmpty()) {
            return;
        }
        count("deadlocks beyond the pool");
        if (hiddenWaits < Math.max(bounds.turns(), poolSize - 2)) {
            violations.add(
                    "For ever: " + turns.queued() + " wait for " + turns.holders() + " at a pool of " + poolSize);
        } else if (!hasWarned) {
            violations.add("Silent: " + turns.queued() + " wait for " + turns.holders() + " without a warning");
        }
    }

    private void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }
}
