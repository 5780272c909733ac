package io.mandate.election.internal.jdbc.turns;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which runs may have connections of one pool. A run needs a permit, called a <em>turn</em>, while it has a
 * connection. Its further connections need no further turn. A turn is a courtesy to the pool and no lock, because a
 * holder may wait for what only a queued run can do. Pure, and not thread-safe.
 *
 * <table>
 *   <caption>What a queued run does, by the first row that fits</caption>
 *   <tr><th>if</th><th>then the run</th></tr>
 *   <tr><td>it is first in the queue, and the holders are fewer than the limit</td><td>gets a turn</td></tr>
 *   <tr><td>a holder is known to wait for one of its locks</td><td>gets a turn</td></tr>
 *   <tr><td>no turn has moved for 30 s, and two connections would stay free</td><td>gets an extra turn</td></tr>
 *   <tr><td>no turn has moved for 30 s, or for 1 s if its term is new to the pool</td>
 *   <td>ends the sessions of former leaders without a turn, once</td></tr>
 *   <tr><td>no turn has moved for 30 s of its wait</td><td>warns, unless another run has</td></tr>
 * </table>
 *
 * <p>A run keeps an extra turn between its pieces, so that a lock which it holds across them is released in the end.
 * The next run inherits that turn. All extra turns end when an ordinary turn is returned.
 *
 * @param <R> the type of the runs
 */
public final class Turns<R extends Turns.Run<R>> {
    /** What the rules need to know of a run. */
    public interface Run<R> {
        /** Identifies the run's term. */
        Object term();

        /** Whether the term is valid. Another holder does not count: it cannot commit, and may never return. */
        boolean hasTerm();

        /** Returns how many connections of the pool the run has now. */
        int connections();

        /** Whether this run is known to wait for a lock that the other run has to release. */
        boolean waitsFor(R other);
    }

    /**
     * The bounds of a pool's turns.
     *
     * @param turns the limit of ordinary turns
     * @param connections how many connections the runs may have with an extra turn
     */
    public record Bounds(int turns, int connections) {
        /** The turns are those of HikariCP's default size. Extra turns could take the last connections. */
        public static final Bounds OF_UNKNOWN_POOL = new Bounds(ofPool(10).turns, 0);

        private static final int ALWAYS_FREE = 2;

        /** Returns the bounds by which jobs leave the application more than half of a pool. */
        public static Bounds ofPool(int size) {
            return new Bounds(Math.max(1, (size - 1) / 2), size - ALWAYS_FREE);
        }

        /**
         * Returns a limit that the application has chosen. It has no extra turns, because it may protect more than the
         * pool.
         */
        public static Bounds chosen(int turns) {
            return new Bounds(turns, 0);
        }
    }

    /** How far a run has come. One that has come further is likelier to hold what the holders wait for. */
    public enum Progress {
        HAS_HAD_TURN,
        HAS_BEGUN,
        NOT_BEGUN
    }

    /** What a queued run does next. */
    public enum Advice {
        GO,
        /** As {@link #GO}, with an extra turn that no run had before. */
        GO_BESIDE,
        WAIT,
        /** Borrow one connection, end the sessions of former leaders, and report that by {@link #hasLooked}. */
        LOOK,
        WARN;

        public boolean hasTurn() {
            return this == GO || this == GO_BESIDE;
        }
    }

    /** Long runs look the same as a deadlock, so this is longer than most transactions of a job. */
    public static final long STALL_NANOS = 30_000_000_000L;

    /** A new term looks sooner, because its predecessor may be frozen. While turns move, it looks within its own. */
    private static final long FIRST_LOOK_NANOS = 1_000_000_000L;

    private record Wait(Bounds bounds, Progress progress, long sinceNanos) {}

    private final List<R> holders = new ArrayList<>();
    private final Map<R, Wait> queue = new LinkedHashMap<>();
    private final Set<R> withExtraTurn = new HashSet<>();
    private final Set<R> haveLooked = new HashSet<>();
    private final Set<Object> knownTerms = Collections.newSetFromMap(new WeakHashMap<>());
    private @Nullable R looking;
    private int extraTurns;

    /** When a turn was last taken or returned. */
    private long movedNanos;

    /** When the latest extra turn was added. */
    private long addedNanos;

    private boolean hasWarned;

    public void ask(R run, Bounds bounds, Progress progress, long nowNanos) {
        queue.put(run, new Wait(bounds, progress, nowNanos));
    }

    /** Returns what a queued run does next. With a turn, it has left the queue. */
    public Advice poll(R run, long nowNanos) {
        Wait wait = queue.get(run);
        if (wait == null) {
            throw new AssertionError("a run that is not queued has asked for advice");
        } else if (withExtraTurn.contains(run) || isNext(run, wait) || isAwaited(run)) {
            return grant(run, nowNanos, Advice.GO);
        }
        long stalledNanos = nowNanos - movedNanos;
        boolean hasSpare = withExtraTurn.size() < extraTurns;
        if ((hasSpare || stalledNanos >= STALL_NANOS) && hasRoom(wait.bounds)) {
            return extra(run, hasSpare, nowNanos);
        } else if (mayLook(run, stalledNanos)) {
            haveLooked.add(run);
            looking = run;
            knownTerms.add(run.term());
            return Advice.LOOK;
        } else if (Math.min(stalledNanos, nowNanos - wait.sinceNanos) >= STALL_NANOS && !hasWarned) {
            hasWarned = true;
            return Advice.WARN;
        }
        return Advice.WAIT;
    }

    private boolean isNext(R run, Wait wait) {
        return queue.keySet().iterator().next() == run
                && holders.stream().filter(this::isOrdinary).count() < wait.bounds.turns;
    }

    private boolean isOrdinary(R holder) {
        return holder.hasTerm() && !withExtraTurn.contains(holder);
    }

    private boolean isAwaited(R run) {
        return holders.stream().anyMatch(holder -> holder.waitsFor(run));
    }

    private boolean mayLook(R run, long stalledNanos) {
        return stalledNanos >= (knownTerms.contains(run.term()) ? STALL_NANOS : FIRST_LOOK_NANOS)
                && looking == null
                && !haveLooked.contains(run);
    }

    private boolean hasRoom(Bounds bounds) {
        long reserved =
                withExtraTurn.stream().filter(run -> !holders.contains(run)).count();
        return reserved
                        + holders.stream()
                                .mapToInt(run -> Math.max(1, run.connections()))
                                .sum()
                < bounds.connections;
    }

    private Advice extra(R run, boolean isSpare, long nowNanos) {
        if (run != firstForExtraTurn(isSpare ? addedNanos : nowNanos)) {
            return Advice.WAIT;
        }
        withExtraTurn.add(run);
        if (!isSpare) {
            extraTurns++;
            addedNanos = nowNanos;
        }
        return grant(run, nowNanos, isSpare ? Advice.GO : Advice.GO_BESIDE);
    }

    /** Prefers the runs that have come furthest, but only those queued by the given time, so that no run starves. */
    private R firstForExtraTurn(long queuedByNanos) {
        return Collections.min(
                        queue.entrySet(),
                        Comparator.comparing(each -> each.getValue().sinceNanos - queuedByNanos <= 0
                                ? each.getValue().progress
                                : Progress.NOT_BEGUN))
                .getKey();
    }

    private Advice grant(R run, long nowNanos, Advice advice) {
        dequeue(run);
        holders.add(run);
        knownTerms.add(run.term());
        moved(nowNanos);
        return advice;
    }

    private void moved(long nowNanos) {
        movedNanos = nowNanos;
        hasWarned = false;
    }

    public void hasLooked(R run) {
        if (looking == run) {
            looking = null;
        }
    }

    /** Returns a run's turn, or ends its wait. */
    public void giveBack(R run, long nowNanos) {
        dequeue(run);
        if (holders.remove(run)) {
            moved(nowNanos);
            if (!withExtraTurn.contains(run)) {
                withExtraTurn.clear();
                extraTurns = 0;
            }
        }
    }

    /** Forgets a run that has ended. */
    public void leave(R run, long nowNanos) {
        giveBack(run, nowNanos);
        withExtraTurn.remove(run);
    }

    private void dequeue(R run) {
        queue.remove(run);
        haveLooked.remove(run);
        hasLooked(run);
    }

    /** Returns the queued runs that a change may have given a turn. The others learn of theirs by polling. */
    public List<R> toWake() {
        if (queue.isEmpty()) {
            return List.of();
        }
        R first = queue.keySet().iterator().next();
        return extraTurns == 0 ? List.of(first) : List.of(first, firstForExtraTurn(addedNanos));
    }

    public List<R> holders() {
        return List.copyOf(holders);
    }

    public List<R> queued() {
        return List.copyOf(queue.keySet());
    }
}
