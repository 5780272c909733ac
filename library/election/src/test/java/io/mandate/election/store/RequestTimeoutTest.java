package io.mandate.election.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RequestTimeoutTest {
    private final AtomicLong nanos = new AtomicLong();
    private final RequestTimeout timeout = new RequestTimeout(Duration.ofSeconds(1), true, nanos::get);

    @Test
    void itIsAThirdOfTheTtlBetweenTheDefaultAndAMinute() {
        timeout.granting(1_500);
        assertThat(timeout.present()).hasSeconds(1);
        timeout.granting(15_000);
        assertThat(timeout.present()).hasSeconds(5);
        timeout.granting(3_600_000);
        assertThat(timeout.present()).hasSeconds(60);
    }

    @Test
    void theShortestLeaseCountsForAsLongAsItLives() {
        timeout.granting(30_000);
        timeout.renewed(30_000);
        timeout.renewed(6_000);
        assertThat(timeout.present()).hasSeconds(2);

        nanos.addAndGet(Duration.ofSeconds(7).toNanos());
        timeout.granting(6_000);
        assertThat(timeout.present()).hasSeconds(10);

        nanos.addAndGet(Duration.ofSeconds(30).toNanos());
        assertThat(timeout.present()).hasSeconds(1);
    }

    @Test
    void aTimeoutThatTheUserHasChosenStays() {
        RequestTimeout chosen = RequestTimeout.fixed(Duration.ofSeconds(1));

        chosen.granting(30_000);
        chosen.renewed(30_000);

        assertThat(chosen.present()).hasSeconds(1);
    }
}
