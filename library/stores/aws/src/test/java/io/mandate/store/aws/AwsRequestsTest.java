package io.mandate.store.aws;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class AwsRequestsTest {
    private static final Duration TIMEOUT = Duration.ofMillis(100);
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);

    private final AwsFailures failures = new AwsFailures("the bucket", "S3", TIMEOUT, code -> "");

    @AutoClose
    private final AwsRequests<String> requests = new AwsRequests<>("test", AwsClient.of("client"), failures);

    /** Its timer is behind that of a request's timeout in the JDK's one queue. */
    private static CompletableFuture<String> slowAnswer(String client) {
        return new CompletableFuture<String>().completeOnTimeout(client, 3 * TIMEOUT.toMillis(), MILLISECONDS);
    }

    @Test
    void onlyTheFirstRequestHasTimeForTheStartOfTheSdk() {
        assertThat(requests.limits().apiCallTimeout()).contains(Duration.ofSeconds(10));
        assertThat(requests.read(true, "read", AwsRequestsTest::slowAnswer)).succeedsWithin(LONG_TIMEOUT);

        assertThat(requests.limits().apiCallTimeout()).contains(TIMEOUT);
        assertThat(requests.read(true, "read", client -> new CompletableFuture<String>()))
                .failsWithin(LONG_TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("within 100 ms");
    }

    @Test
    void aTimeoutSaysWhatWasWaitedForAndBlamesNeitherRegionNorKeys() {
        assertThat(late(false, ""))
                .isEqualTo("the bucket did not read: the AWS SDK was not ready within 100 ms; see whether this host is"
                        + " overloaded, or ask again");
        assertThat(late(true, "")).contains("no answer within 100 ms; see whether this host reaches S3");
        assertThat(late(false, "the profile a")).contains("the profile a gave no credentials within 100 ms");
    }

    private String late(boolean sent, String awaited) {
        return String.valueOf(failures.late("read", TIMEOUT, sent, awaited, new TimeoutException())
                .getMessage());
    }
}
