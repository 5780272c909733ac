package io.mandate.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {

    private final MemoryBudget budget = new MemoryBudget(1L << 30, 256L << 20);

    private long sum(boolean onHeap) {
        return Arrays.stream(Share.values())
                .filter(share -> share.onHeap == onHeap)
                .mapToLong(budget::bytes)
                .sum();
    }

    @Test
    void theSharesLeaveAnEighthOfTheHeapAndAQuarterOfTheDirectMemory() {
        assertThat(sum(true)).isLessThanOrEqualTo(budget.heapBytes() / 8 * 7);
        assertThat(sum(false)).isLessThanOrEqualTo(budget.directBytes() / 4 * 3);
    }

    @Test
    void whatDoesNotFitIsRefusedUntilOthersRelease() {
        Allowance allowance = new Allowance(Share.REQUESTS, 100);

        assertThat(allowance.tryReserve(60)).isTrue();
        assertThat(allowance.tryReserve(41)).isFalse();
        assertThat(allowance.tryReserve(40)).isTrue();
        allowance.release(60);
        assertThat(allowance.tryReserve(41)).isTrue();
        assertThat(allowance.usedBytes()).isEqualTo(81);
        assertThat(allowance.refusal()).contains("large requests", "100 bytes", "-Xmx");
    }

    @Test
    void whatIsLargerThanItsShareFitsAlone() {
        Allowance allowance = new Allowance(Share.REQUESTS, 100);

        assertThat(allowance.tryReserve(1_000)).isTrue();
        assertThat(allowance.tryReserve(1)).isFalse();
    }
}
