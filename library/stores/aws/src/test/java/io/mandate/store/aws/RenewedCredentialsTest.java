package io.mandate.store.aws;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mandate.election.store.StoreException;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

@Timeout(30)
class RenewedCredentialsTest {
    private static final Instant FUTURE = Instant.parse("2999-01-01T00:00:00Z");

    private final BlockingQueue<Supplier<AwsCredentials>> answers = new LinkedBlockingQueue<>();
    private final AtomicInteger providers = new AtomicInteger();
    private final AtomicInteger searches = new AtomicInteger();
    private final AtomicLong nanos = new AtomicLong();

    @AutoClose
    private final RenewedCredentials credentials = new RenewedCredentials(
            () -> {
                searches.incrementAndGet();
                return new CredentialSource("the role", "fix it", () -> {
                    providers.incrementAndGet();
                    return () -> answers.remove().get();
                });
            },
            nanos::get);

    private static AwsCredentials keys(String id, Instant expiry) {
        return AwsSessionCredentials.builder()
                .accessKeyId(id)
                .secretAccessKey("secret")
                .sessionToken("token")
                .expirationTime(expiry)
                .build();
    }

    private static AwsCredentials fail() {
        throw new IllegalStateException("STS is away. Some advice.");
    }

    private String id() {
        return credentials.resolveCredentials().accessKeyId();
    }

    private void beginWith(String id, Instant expiry) {
        answers.add(() -> keys(id, expiry));
        assertThat(id()).isEqualTo(id);
        nanos.addAndGet(RenewedCredentials.PAUSE_NANOS);
    }

    @Test
    void requestsGoOnWhileARenewalHangs() {
        beginWith("old", FUTURE);
        CompletableFuture<AwsCredentials> renewal = new CompletableFuture<AwsCredentials>().orTimeout(60, SECONDS);
        answers.add(renewal::join);

        assertThat(id()).isEqualTo("old");
        nanos.addAndGet(RenewedCredentials.PAUSE_NANOS);
        assertThat(id()).isEqualTo("old");
        assertThat(credentials.awaited()).isEmpty();

        renewal.complete(keys("new", FUTURE));
        while (!id().equals("new") && !Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
        assertThat(id()).isEqualTo("new");
    }

    @Test
    void credentialsThatHaveNotExpiredOutliveAFailedRenewal() {
        beginWith("old", FUTURE);
        answers.add(RenewedCredentialsTest::fail);

        assertThat(id()).isEqualTo("old");
    }

    @Test
    void expiredCredentialsAreNotUsed() {
        beginWith("old", Instant.EPOCH);
        answers.add(RenewedCredentialsTest::fail);

        assertThatExceptionOfType(StoreException.class)
                .isThrownBy(this::id)
                .withMessage("no credentials for AWS came from the role (STS is away); fix it");

        nanos.addAndGet(RenewedCredentials.PAUSE_NANOS);
        answers.add(() -> keys("new", FUTURE));
        assertThat(id()).isEqualTo("new");
        assertThat(searches).as("no other source is looked for").hasValue(1);
    }

    @Test
    void refusedCredentialsAreReplacedWithTheirProviderOnceInASecond() {
        beginWith("revoked", FUTURE);
        answers.add(() -> keys("new", FUTURE));

        credentials.refused();
        assertThat(id()).isEqualTo("new");
        credentials.refused();
        assertThat(id()).isEqualTo("new");

        assertThat(providers).hasValue(2);
    }
}
