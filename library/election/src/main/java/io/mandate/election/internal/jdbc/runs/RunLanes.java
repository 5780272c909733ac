package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import java.sql.SQLException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each open transaction of one run a lane of the fence to itself. A task may outlive its run, so the lanes of
 * tasks are shared by all runs of the job, and lane 0 is never among them. Thread-safe.
 *
 * <p>A task waits for a free lane. The last lane is kept for the transactions that must not wait, because those in the
 * other lanes may be waiting for them: the run's own, and the inner ones of a task. They take turns at its row.
 */
final class RunLanes {
    private static final int SHARED = Lanes.COUNT - 1;
    private static final long POLL_MILLIS = 100;

    private final BitSet ofRun = new BitSet();

    /** Also the lock of both sets, and of the takers. */
    private final BitSet ofTasks;

    private final Map<Integer, Thread> takers = new HashMap<>();
    private final Term term;

    RunLanes(BitSet ofTasks, Term term) {
        this.ofTasks = ofTasks;
        this.term = term;
    }

    int take(boolean isTask) throws SQLException {
        synchronized (ofTasks) {
            int lane = firstFree(isTask);
            while (lane == SHARED && isTask && !takers.containsValue(Thread.currentThread())) {
                awaitRelease();
                lane = firstFree(true);
            }
            if (lane != SHARED) {
                (isTask ? ofTasks : ofRun).set(lane);
                takers.put(lane, Thread.currentThread());
            }
            return lane;
        }
    }

    private int firstFree(boolean isTask) {
        int lane = isTask ? 1 : 0;
        while (lane < SHARED && (ofRun.get(lane) || ofTasks.get(lane))) {
            lane++;
        }
        return lane;
    }

    @SuppressWarnings("WaitNotInLoop") // The caller has the loop.
    private void awaitRelease() throws SQLException {
        term.requireValid(Duration.ZERO);
        try {
            ofTasks.wait(POLL_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SQLException(
                    "a task was interrupted while it waited for its job's other transactions", interrupted);
        }
    }

    void release(boolean isTask, int lane) {
        synchronized (ofTasks) {
            (isTask ? ofTasks : ofRun).clear(lane);
            takers.remove(lane);
            ofTasks.notifyAll();
        }
    }
}
