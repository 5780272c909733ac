package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes.Settings;
import io.mandate.election.internal.jdbc.pools.Pools;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Takes the transactions of one connection through the fence, and holds their lane. It tells the run's failures if the
 * database does not let them pass. Confined to the connection's thread.
 */
final class FenceEntry {
    private static final int NO_LANE = -1;

    private final RunFence fence;
    private final boolean isOfTask;
    private final DataSource source;
    private final Connection real;
    private final Term term;
    private int lane = NO_LANE;

    FenceEntry(RunThread thread, DataSource source, Connection real) {
        this.fence = thread.fence();
        this.isOfTask = thread.role() == RunThread.Role.TASK;
        this.source = source;
        this.real = real;
        this.term = fence.run.term();
    }

    /**
     * Passes the fence. The transaction keeps its lane until {@link #leave}.
     *
     * @param settings all that the transaction has done; null if it cannot be begun again
     * @param isOfUnit whether the slot or a piece has used this connection
     */
    GuardedTransaction enter(@Nullable List<Settings> settings, boolean isOfUnit) throws SQLException {
        lane = fence.lanes.take(isOfTask);
        try {
            return settings == null ? enterLate(lane == 0 && isOfUnit) : lanes().enterFirst(lane, term, real, settings);
        } catch (SQLException failure) {
            leave();
            failed(failure);
            throw failure;
        } catch (RuntimeException failure) {
            leave();
            fence.failures.wasAnswered();
            throw failure;
        }
    }

    /** Fences a transaction that cannot be committed here, so what needs a commit is done on a second connection. */
    private GuardedTransaction enterLate(boolean needsNoTakeOver) throws SQLException {
        if (!needsNoTakeOver && hasSecondConnection()) {
            lanes().takeOver(lane, term);
        }
        GuardedTransaction transaction = lanes().enterLate(lane, term, real);
        if (transaction.takesOver() && hasSecondConnection()) {
            fence.database.predecessors.endBeside(term, real, source);
        }
        return transaction;
    }

    private boolean hasSecondConnection() {
        return Pools.sizeOf(Pools.behind(source)).orElse(2) > 1;
    }

    void leave() {
        if (lane != NO_LANE) {
            fence.lanes.release(isOfTask, lane);
            lane = NO_LANE;
        }
    }

    /**
     * Returns true if a read without the fence shows that the operation has committed, and false if that is not known.
     * The read uses the piece's own connection, because another connection may lead to a different tenant.
     */
    boolean isKnownAsDone(String operationId, List<Settings> settings) throws SQLException {
        try {
            return lanes().isKnownAsDone(operationId, term, real, settings);
        } catch (SQLException failure) {
            failed(failure);
            throw failure;
        }
    }

    private void failed(SQLException failure) {
        if (fence.database.isOwn(source)) {
            fence.failures.failedToBegin();
        } else {
            fence.failures.failedElsewhere(failure);
        }
    }

    private Lanes lanes() {
        return fence.database.lanesOf(source);
    }
}
