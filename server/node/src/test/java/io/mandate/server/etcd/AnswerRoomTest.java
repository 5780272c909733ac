package io.mandate.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.etcd.call.AnswerRoom;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AnswerRoomTest {
    private static final MemoryBudget MEMORY = MemoryBudget.ofHeap(64L << 20);
    private static final long QUARTER = MEMORY.bytes(Share.UNSENT) / 4;

    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void close() {
        scheduler.shutdownNow();
    }

    /** A room of which large answers have taken all that they may. */
    private AnswerRoom crowded(long waitMillisMax) {
        AnswerRoom room = new AnswerRoom(
                AnswerLimits.of(MEMORY, 1, 1 << 20), MEMORY.allowance(Share.UNSENT), scheduler, waitMillisMax);
        assertThat(room.tryReserve(3 * QUARTER)).isTrue();
        return room;
    }

    @Test
    void aLargeAnswerWaitsForRoomWhileSmallerOnesPass() {
        AnswerRoom room = crowded(TimeUnit.HOURS.toMillis(1));

        CompletableFuture<Void> large = room.reserve(QUARTER);
        assertThat(room.reserve(QUARTER / 8)).isCompleted();
        assertThat(large).isNotDone();

        room.release(2 * QUARTER);
        assertThat(large).isCompleted();
    }

    @Test
    void anAnswerThatFindsNoRoomInTimeIsRefusedWithTheBound() {
        assertThatThrownBy(crowded(1).reserve(QUARTER)::join)
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", 4 * QUARTER + " bytes", "retry later");
    }
}
