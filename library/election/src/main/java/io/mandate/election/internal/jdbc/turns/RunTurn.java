package io.mandate.election.internal.jdbc.turns;

import io.mandate.election.Run;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.jdbc.pools.Pools;
import io.mandate.election.internal.jdbc.turns.Turns.Advice;
import io.mandate.election.internal.jdbc.turns.Turns.Progress;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Holds a run's turn, which is its permission from the {@link PoolShare} to use the connection pool. The turn is held
 * only while the run's own thread has a transaction or a connection of the job's data source, so a job in pieces queues
 * again for each piece. It is created, used and ended on that thread; any thread may end a use.
 */
public final class RunTurn implements Turns.Run<RunTurn> {
    /** What a run needs its turn for. */
    public enum Use {
        /** The slot's transaction, before any of the job's work. */
        SLOT,
        PIECE,
        CONNECTION
    }

    private final Run run;
    private final WatchedDataSource dataSource;
    private final int limit;
    private final boolean isWholeRun;
    private final @Nullable RunSignals signals;
    private final LockWaits locks = LockWaits.followThisThread();
    private final AtomicInteger connections = new AtomicInteger();

    /** The pools at which the run has asked for a turn. A routing data source leads to several. */
    private final Set<PoolShare> visited = new HashSet<>();

    private @Nullable PoolShare held;
    private int uses;
    private boolean isOver;

    /**
     * @param limit the limit of turns that the job's framework has set; 0 if it has set none
     * @param isWholeRun false for one of several threads of the run, whose wait is not the run's
     */
    public RunTurn(Run run, WatchedDataSource dataSource, int limit, boolean isWholeRun) {
        this.isWholeRun = isWholeRun;
        this.run = run;
        this.dataSource = dataSource;
        this.limit = limit;
        this.signals = RunSignals.of(run).orElse(null);
    }

    /**
     * Waits for a turn unless the run has one, and returns an action that ends this use of the turn. The turn is given
     * back when its last use ends.
     *
     * @param look as in {@link PoolShare#await}
     */
    public Runnable use(Use use, Runnable look) throws InterruptedException {
        synchronized (this) {
            if (signals == null || isOver) {
                return () -> {};
            } else if (uses > 0) {
                return counted(use);
            }
        }
        PoolShare share = await(use, signals, look);
        synchronized (this) {
            held = share;
            return counted(use);
        }
    }

    private PoolShare await(Use use, RunSignals signals, Runnable look) throws InterruptedException {
        DataSource source = dataSource.unwatched();
        DataSource pool = Pools.behind(source);
        PoolShare share = PoolShare.of(pool);
        Progress begun = visited.isEmpty() && isWholeRun ? Progress.HAS_BEGUN : Progress.HAS_HAD_TURN;
        visited.add(share);
        try {
            Advice advice = share.ask(
                    this, PoolShare.boundsOf(source, pool, limit), use == Use.SLOT ? Progress.NOT_BEGUN : begun);
            if (!advice.hasTurn() && !isWholeRun) {
                share.await(this, advice, look);
            } else if (!advice.hasTurn()) {
                signals.waits(use == Use.SLOT);
                share.await(this, advice, look);
                signals.goesOn();
            }
            return share;
        } catch (InterruptedException | RuntimeException ended) {
            share.giveBack(this);
            throw ended;
        }
    }

    private Runnable counted(Use use) {
        int itsConnections = use == Use.CONNECTION ? 1 : 0;
        uses++;
        connections.addAndGet(itsConnections);
        AtomicBoolean hasEnded = new AtomicBoolean();
        return () -> {
            if (!hasEnded.getAndSet(true)) {
                connections.addAndGet(-itsConnections);
                unuse();
            }
        };
    }

    private synchronized void unuse() {
        if (--uses == 0 && held != null) {
            held.giveBack(this);
        }
    }

    /** Gives the turn back, even if the work has left a connection open. */
    public synchronized void end() {
        isOver = true;
        visited.forEach(share -> share.leave(this));
        locks.close();
    }

    String job() {
        return run.job();
    }

    Thread thread() {
        return locks.thread;
    }

    @Override
    public Object term() {
        return run.term();
    }

    @Override
    public boolean hasTerm() {
        return !run.term().remaining().isZero();
    }

    @Override
    public int connections() {
        return connections.get();
    }

    @Override
    public boolean waitsFor(RunTurn other) {
        return locks.waitsFor(other.locks);
    }
}
