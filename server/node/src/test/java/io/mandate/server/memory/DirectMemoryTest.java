package io.mandate.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DirectMemoryTest {
    private static final String OPTION = "-XX:MaxDirectMemorySize=";

    @Test
    void theLastOptionCountsInItsUnit() {
        assertThat(DirectMemory.bytesMax(List.of(OPTION + "1m", OPTION + "3G", "-Xmx1g"), 0))
                .isEqualTo(3L << 30);
        assertThat(DirectMemory.bytesMax(List.of(OPTION + "4096"), -1)).isEqualTo(4096);
    }

    @Test
    void theLimitOfNettyComesFirst() {
        assertThat(DirectMemory.bytesMax(List.of(OPTION + "1m"), 5000)).isEqualTo(5000);
    }

    @Test
    void withoutAnOptionOnlyTheHeapLimitsIt() {
        assertThat(DirectMemory.bytesMax(List.of("-Xmx1g"), 0)).isEqualTo(Long.MAX_VALUE);
    }
}
