package io.mandate.testkit;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EventuallyTest {
    private final AtomicInteger reads = new AtomicInteger();

    @Test
    void theFirstWantedValueIsReturned() {
        assertThat(eventually("three reads", reads::incrementAndGet, count -> count >= 3))
                .isEqualTo(3);
        eventually("five reads", () -> reads.incrementAndGet() == 5);
        assertThat(reads).hasValue(5);
    }

    @Test
    void aFailureNamesTheConditionTheLimitAndTheLastValue() {
        assertThatThrownBy(() -> eventually("no reads", Duration.ZERO, reads::incrementAndGet, count -> count == 0))
                .isInstanceOf(AssertionError.class)
                .hasMessage("not within PT0S: no reads; last seen: 1");
    }

    @Test
    void aFailedReadEndsTheWait() {
        assertThatThrownBy(() -> eventually("a file", () -> {
                    throw new IOException("no such file");
                }))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("a file")
                .hasRootCauseMessage("no such file");
    }

    @Test
    void anInterruptEndsTheWait() {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> eventually("never", () -> false))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("interrupted");
        } finally {
            assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
        }
    }
}
