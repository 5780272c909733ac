package io.mandate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.StoreException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeoutRetriesTest {
    private final StringWriter notices = new StringWriter();
    private long nowNanos;
    private int requests;

    private TimeoutRetries retries(int timeoutSeconds) {
        return new TimeoutRetries(Duration.ofSeconds(timeoutSeconds), new PrintWriter(notices), () -> nowNanos);
    }

    private CompletableFuture<String> failsAfter(int seconds) {
        requests++;
        nowNanos += Duration.ofSeconds(seconds).toNanos();
        return CompletableFuture.failedFuture(new StoreException("the adapter's words"));
    }

    @Test
    void timeoutsAreRepeatedCountedAndToldOnce() throws InterruptedException {
        TimeoutRetries retries = retries(2);

        String answer = retries.answer(() -> requests < 4 ? failsAfter(2) : CompletableFuture.completedFuture("yes"));

        assertThat(answer).isEqualTo("yes");
        assertThat(retries.timeouts()).isEqualTo(4);
        assertThat(notices.toString()).hasLineCount(1).contains("timed out after 2000 ms");
    }

    @ParameterizedTest
    @CsvSource({"2, 15", "60, 3"})
    void aStoreThatStaysSilentIsReportedAsATimeout(int timeoutSeconds, int attempts) {
        assertThatThrownBy(() -> retries(timeoutSeconds).answer(() -> failsAfter(timeoutSeconds)))
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll(
                        "timed out " + attempts + " times", timeoutSeconds + "000 ms", "the adapter's words");
    }

    @Test
    void otherFailuresAreNotRepeated() {
        assertThatThrownBy(() -> retries(2).answer(() -> failsAfter(0))).hasMessage("the adapter's words");
        assertThat(requests).isEqualTo(1);
        assertThat(notices.toString()).isEmpty();
    }
}
