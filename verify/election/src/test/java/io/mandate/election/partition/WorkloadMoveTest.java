package io.mandate.election.partition;

import static io.mandate.election.partition.VirtualWorkload.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.ElectionMove;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkloadMoveTest {
    private final VirtualWorkload orders = new VirtualWorkload();
    private final VirtualScheduler mover = new VirtualScheduler(orders.time, "mover");

    @AfterEach
    void close() {
        orders.close();
    }

    private ElectionMove moveTo(SimulatedStore target) {
        return mover.election(target.client(mover), 1)
                .name("orders")
                .executor(new VirtualExecutor(mover))
                .move("first");
    }

    @Test
    void theOldMembersHaveDrainedWhenTheMoveIsDoneAndOwnNothingLater() {
        SimulatedStore second = new SimulatedStore(orders.time, 2);
        orders.join("old");
        orders.awaitOwned("old", PARTITIONS);

        orders.answer(moveTo(second).from(orders.store.client(mover)).runAsync());
        assertThat(orders.owned("old")).isZero();

        orders.join(second, "new");
        orders.time.runFor(Duration.ofMinutes(1));
        assertThat(orders.owned("old")).isZero();
        assertThat(orders.owned("new")).isEqualTo(PARTITIONS);
    }

    @Test
    void afterAMoveInPlaceRouterAndAdminReportTheNewTokens() {
        PartitionMembership member = orders.join("a");
        orders.awaitOwned("a", PARTITIONS);
        try (PartitionRouter router = mover.workload(orders.store.client(mover), "orders", PARTITIONS, 1)
                .router()) {
            orders.answer(moveTo(orders.store).runAsync());
            orders.time.runFor(Duration.ofMinutes(1));

            WorkloadState state = orders.answer(orders.control.state());
            assertThat(member.owned()).hasSize(PARTITIONS).allSatisfy((partition, token) -> {
                assertThat(token).isGreaterThan(orders.store.revision());
                assertThat(router.owner(partition).orElseThrow().token()).isEqualTo(token);
                assertThat(state.partitions().get(partition).token()).isEqualTo(token);
            });
        }
    }
}
