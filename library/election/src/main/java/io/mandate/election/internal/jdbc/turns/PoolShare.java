package io.mandate.election.internal.jdbc.turns;

import io.mandate.election.Term;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.jdbc.pools.Pools;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * The part of one connection pool that guarded jobs may use. A run needs a permit, called a <em>turn</em>, while it has
 * a connection, and turns are granted first come, first served. Further connections of the same run need no further
 * turn, so runs cannot deadlock while each waits for a second turn. Thread-safe.
 */
public final class PoolShare {
    /**
     * How often a waiting run checks for a turn. It has to poll, because no event tells it that a holder's term has
     * expired or that the holder is blocked.
     */
    private static final long POLL_NANOS = 250_000_000;

    private static final boolean KNOWS_LOCK_OWNERS =
            ModuleLayer.boot().findModule("java.management").isPresent();

    private static final Map<DataSource, PoolShare> OF_POOLS = new WeakHashMap<>();

    private final List<Turn> holders = new ArrayList<>();
    private final Deque<Turn> waiting = new ArrayDeque<>();

    /** The limit that the application has set; 0 if it has set none. */
    private volatile int chosenLimit;

    private PoolShare() {}

    private static PoolShare of(DataSource pool) {
        synchronized (OF_POOLS) {
            return OF_POOLS.computeIfAbsent(pool, first -> new PoolShare());
        }
    }

    public static void limit(DataSource source, int turns) {
        of(source).chosenLimit = turns;
    }

    /**
     * Waits for a turn at the pool that is currently behind a data source.
     *
     * @param limit the limit of turns that the job's framework has set; 0 if it has set none
     * @param beforeWork as in {@link RunSignals#waits}
     */
    public static Turn await(DataSource source, int limit, Term term, RunSignals signals, boolean beforeWork)
            throws InterruptedException {
        DataSource pool = Pools.behind(source);
        int chosen = IntStream.of(limit, of(source).chosenLimit, of(pool).chosenLimit)
                .filter(set -> set > 0)
                .findFirst()
                .orElseGet(() -> Math.max(1, (Pools.sizeOf(pool) - 1) / 2));
        Turn turn = of(pool).new Turn(term, chosen);
        try {
            if (!turn.ask()) {
                signals.waits(beforeWork);
                turn.await(beforeWork);
                signals.goesOn();
            }
            return turn;
        } catch (InterruptedException | RuntimeException ended) {
            turn.release();
            throw ended;
        }
    }

    /** One run's right to have connections. */
    public final class Turn {
        private final Thread thread = Thread.currentThread();
        private final Term term;
        private final int limit;

        private Turn(Term term, int limit) {
            this.term = term;
            this.limit = limit;
        }

        private boolean ask() {
            synchronized (PoolShare.this) {
                waiting.add(this);
                return take(false);
            }
        }

        private void await(boolean holdsNoLock) throws InterruptedException {
            while (!take(!holdsNoLock)) {
                LockSupport.parkNanos(PoolShare.this, POLL_NANOS);
                if (Thread.interrupted()) {
                    throw new InterruptedException("interrupted while it waited for its turn at the connection pool");
                }
            }
        }

        /**
         * Takes a turn if possible. A holder whose term is over does not count towards the limit: it cannot commit, and
         * may never return.
         */
        private boolean take(boolean mayBlockHolder) {
            synchronized (PoolShare.this) {
                boolean isNext = waiting.peek() == this
                        && holders.stream().filter(Turn::hasTerm).count() < limit;
                if (!isNext && !(mayBlockHolder && holders.stream().anyMatch(this::blocks))) {
                    return false;
                }
                waiting.remove(this);
                holders.add(this);
                wakeNext();
                return true;
            }
        }

        private boolean hasTerm() {
            return !term.remaining().isZero();
        }

        /**
         * Whether a holder of a turn waits for a Java lock that this run holds. This run then gets a turn in spite of
         * the limit, because both would otherwise wait for ever.
         */
        @SuppressWarnings("deprecation") // Thread.threadId needs Java 19.
        private boolean blocks(Turn holder) {
            if (!KNOWS_LOCK_OWNERS || holder.thread.getState() == Thread.State.RUNNABLE) {
                return false;
            }
            ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(holder.thread.getId());
            return info != null && info.getLockOwnerId() == thread.getId();
        }

        public void release() {
            synchronized (PoolShare.this) {
                waiting.remove(this);
                holders.remove(this);
                wakeNext();
            }
        }

        private void wakeNext() {
            if (!waiting.isEmpty()) {
                LockSupport.unpark(waiting.element().thread);
            }
        }
    }
}
