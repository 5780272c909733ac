package io.mandate.server.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DoublingDelayTest {
    private final DoublingDelay delay = new DoublingDelay(20, 500);

    @Test
    void theDelayDoublesUpToTheLongest() {
        assertThat(IntStream.range(0, 7).mapToObj(delay::after)).containsExactly(20L, 40L, 80L, 160L, 320L, 500L, 500L);
    }

    @Test
    void manyFailuresDoNotOverflow() {
        assertThat(IntStream.of(58, 59, 63, 64, Integer.MAX_VALUE).mapToObj(delay::after))
                .containsOnly(500L);
    }
}
