package io.mandate.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.store.kubernetes.Throttling.Pause;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** In virtual time, which passes in the pauses. */
class ThrottlingTest {
    private long nowNanos;

    private Throttling request(boolean forLease, Duration timeout) {
        return new Throttling(forLease, timeout, () -> nowNanos);
    }

    private Optional<Pause> refuse(Throttling request, String retryAfter) {
        Optional<Pause> pause =
                request.pause(HttpHeaders.of(Map.of("Retry-After", List.of(retryAfter)), (name, value) -> true));
        pause.ifPresent(taken -> nowNanos += TimeUnit.MILLISECONDS.toNanos(taken.millis()));
        return pause;
    }

    @Test
    void threeSecondsOfPausesAreAddedToTheDefaultTimeout() {
        Throttling request = request(false, KubernetesOptions.TIMEOUT_DEFAULT);

        assertThat(refuse(request, "1")).contains(new Pause(1_000, true));
        assertThat(refuse(request, "2")).contains(new Pause(2_000, true));
        assertThat(refuse(request, "1")).isEmpty();
    }

    @Test
    void aRequestForALeaseIsRepeatedOnceWithinItsTimeout() {
        Throttling request = request(true, KubernetesOptions.TIMEOUT_DEFAULT);

        assertThat(refuse(request, "1")).contains(new Pause(500, false));
        assertThat(refuse(request, "1")).isEmpty();
    }

    @Test
    void aPauseThatFitsIsKeptInFull() {
        assertThat(refuse(request(true, Duration.ofSeconds(10)), "8")).contains(new Pause(8_000, false));
        assertThat(refuse(request(false, Duration.ofSeconds(10)), "8")).contains(new Pause(8_000, false));
    }

    @Test
    void noRequestIsRepeatedWithoutAPause() {
        Throttling request = request(false, KubernetesOptions.TIMEOUT_DEFAULT);

        assertThat(refuse(request, "0")).contains(new Pause(100, true));
        assertThat(refuse(request, "soon")).isEmpty();
    }
}
