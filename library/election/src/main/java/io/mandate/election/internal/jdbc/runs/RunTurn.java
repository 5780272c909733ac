package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Run;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.jdbc.turns.PoolShare;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Holds a run's turn, which is its permission from the {@link PoolShare} to use the connection pool. The turn is held
 * only while the run's own thread has a transaction or a connection of the job's data source, so a job in pieces queues
 * again for each piece. Thread-safe.
 */
final class RunTurn {
    private final Run run;
    private final JobDatabase database;
    private final @Nullable RunSignals signals;
    private PoolShare.@Nullable Turn turn;
    private int uses;
    private boolean isOver;

    RunTurn(Run run, JobDatabase database) {
        this.run = run;
        this.database = database;
        this.signals = RunSignals.of(run).orElse(null);
    }

    /**
     * Waits for a turn unless the run has one, and returns an action that ends this use of the turn. The turn is given
     * back when its last use ends. Only the run's thread calls this.
     *
     * @param beforeWork as in {@link RunSignals#waits}
     */
    Runnable use(boolean beforeWork) throws InterruptedException {
        synchronized (this) {
            if (signals == null || isOver) {
                return () -> {};
            } else if (uses > 0) {
                return counted();
            }
        }
        PoolShare.Turn taken = PoolShare.await(
                database.dataSource.unwatched(), database.transactionsMax, run.term(), signals, beforeWork);
        synchronized (this) {
            turn = taken;
            return counted();
        }
    }

    private Runnable counted() {
        uses++;
        AtomicBoolean hasEnded = new AtomicBoolean();
        return () -> {
            if (!hasEnded.getAndSet(true)) {
                unuse();
            }
        };
    }

    private synchronized void unuse() {
        if (--uses == 0 && turn != null) {
            turn.release();
        }
    }

    /** Gives the turn back, even if the work has left a connection open. */
    synchronized void end() {
        isOver = true;
        if (turn != null) {
            turn.release();
        }
    }
}
