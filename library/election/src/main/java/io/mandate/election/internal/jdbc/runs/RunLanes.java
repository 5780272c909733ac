package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import java.util.BitSet;

/**
 * Gives each open transaction of one run a lane of the fence to itself, while there are enough. A task may outlive its
 * run, so the lanes of tasks are shared by all runs of the job, and lane 0 is never among them. Thread-safe.
 */
final class RunLanes {
    private final BitSet ofRun = new BitSet();

    /** Also the lock of both sets. */
    private final BitSet ofTasks;

    RunLanes(BitSet ofTasks) {
        this.ofTasks = ofTasks;
    }

    int take(boolean isTask) {
        synchronized (ofTasks) {
            int lane = isTask ? 1 : 0;
            while (lane < Lanes.COUNT - 1 && (ofRun.get(lane) || ofTasks.get(lane))) {
                lane++;
            }
            (isTask ? ofTasks : ofRun).set(lane);
            return lane;
        }
    }

    void release(boolean isTask, int lane) {
        synchronized (ofTasks) {
            (isTask ? ofTasks : ofRun).clear(lane);
        }
    }
}
