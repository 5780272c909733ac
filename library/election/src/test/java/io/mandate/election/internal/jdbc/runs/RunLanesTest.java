package io.mandate.election.internal.jdbc.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.guard.FixedTerm;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import java.util.BitSet;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RunLanesTest {
    private static final int SHARED = Lanes.COUNT - 1;

    private final RunLanes lanes = new RunLanes(new BitSet(), FixedTerm.of(1));

    @Test
    void aTaskWaitsForAFreeLaneUnlessItHasOne() throws Exception {
        for (int lane = 1; lane < SHARED; lane++) {
            assertThat(lanes.take(true)).isEqualTo(lane);
        }
        FutureTask<Integer> further = new FutureTask<>(() -> lanes.take(true));
        Thread waiter = Thread.ofPlatform().start(further);
        while (waiter.isAlive() && waiter.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        assertThat(lanes.take(true)).as("an inner transaction").isEqualTo(SHARED);
        assertThat(lanes.take(false)).as("the run's own").isZero();
        lanes.release(true, 7);
        assertThat(further.get()).isEqualTo(7);
    }
}
