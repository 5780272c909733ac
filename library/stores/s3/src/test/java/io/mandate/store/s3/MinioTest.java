package io.mandate.store.s3;

import static io.mandate.store.s3.SharedMinio.SERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.http.Content;
import io.mandate.election.guard.http.Expected;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.http.RequestSigner;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.fixtures.Minio;
import io.mandate.testkit.internal.StoppedTerm;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** The signer, the probe and the errors on a server that checks signatures. */
@Tag("servers")
class MinioTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final Duration TIMEOUT = Clients.OPTIONS.timeout();

    private static ObjectGuard guard(String path, RequestSigner signer) {
        return ObjectGuard.on(CLIENT).signer(signer).requestTimeout(TIMEOUT).build(SERVER.uri(path));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain.json", "a%20b/gr%C3%BC%C3%9Fe%25", "day=1/a+b:c@d,(e)", "query?x-id=a%20b"})
    void theSignatureHoldsForEveryName(String key) {
        ObjectGuard guard = guard("elections/signed/" + key, S3Signer.of(Minio.REGION));

        guard.write(StoppedTerm.of("billing", "a", 1), Expected.absent(), Content.utf8("Grüße"));

        assertThat(guard.read().orElseThrow().content().utf8()).isEqualTo("Grüße");
    }

    @Test
    void aWrongKeyIsRefused() {
        S3Signer wrong = S3Signer.of(Minio.REGION, () -> AwsBasicCredentials.create(Minio.ACCESS_KEY, "mistyped"));

        assertThatExceptionOfType(GuardException.class)
                .isThrownBy(guard("elections/manifest", wrong)::read)
                .withMessageContainingAll("SignatureDoesNotMatch", "check the request signer");
    }

    @Test
    void aSignerNeedsARegion() {
        assertThatIllegalArgumentException().isThrownBy(() -> S3Signer.of("")).withMessageContaining("is no region");
    }

    @Test
    void theServerPassesTheProbeEachTime() {
        ObjectGuard guard = guard("elections/probe", Clients.SIGNER);
        for (int i = 0; i < 5; i++) {
            guard.verifyPreconditions(SERVER.uri("elections/probe"));
        }

        assertThat(guard.read()).isPresent();
    }

    /** MinIO may close the connection after a refusal. */
    @Test
    void aRefusalDoesNotCostTheNextWrite() {
        try (S3Records records = Clients.records(SERVER.address(), Clients.OPTIONS.withPrefix("refused"))) {
            records.compareAndSet("keys/1", "", "first", "")
                    .toCompletableFuture()
                    .join();
            for (int i = 0; i < 200; i++) {
                assertThat(records.compareAndSet("keys/1", "", "second", "")
                                .toCompletableFuture()
                                .join())
                        .isEmpty();
            }
        }
    }

    @Test
    void theGuardTellsAMissingBucketFromAMissingObject() {
        assertThat(guard("elections/missing", Clients.SIGNER).read()).isEmpty();
        assertThatExceptionOfType(GuardException.class)
                .isThrownBy(guard("missing/manifest", Clients.SIGNER)::read)
                .withMessageStartingWith("the bucket or container of");
    }

    @Test
    void theStoreTellsAMissingBucketFromAMissingKey() {
        ClassLoader adapters = getClass().getClassLoader();
        try (LeaseStore present = Stores.open(SERVER.storeAddress("elections"), TIMEOUT, adapters);
                LeaseStore missing = Stores.open(SERVER.storeAddress("missing"), TIMEOUT, adapters)) {
            assertThat(present.read("missing").toCompletableFuture().join()).isEmpty();
            assertThat(missing.read("missing"))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContainingAll("NoSuchBucket", "aws s3 mb s3://missing");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"elections", "elections/", ""})
    void theGuardTellsABucketFromAnObject(String path) {
        assertThatExceptionOfType(GuardException.class)
                .isThrownBy(guard(path, Clients.SIGNER)::read)
                .withMessageContaining("the bucket and the object's key")
                .withMessageNotContaining("ETag");
    }

    @Test
    void theGuardNamesTlsIfTheServerHasNone() {
        URI secure = URI.create(SERVER.uri("elections/manifest").toString().replace("http:", "https:"));
        ObjectGuard guard = ObjectGuard.on(CLIENT)
                .signer(Clients.SIGNER)
                .requestTimeout(TIMEOUT)
                .build(secure);

        assertThatExceptionOfType(GuardException.class)
                .isThrownBy(guard::read)
                .withMessageContainingAll("TLS", "http://");
    }

    @Test
    void theStoreNamesTlsIfTheServerHasNone() {
        String secure = SERVER.storeAddress("elections").replace("http:", "https:");
        try (LeaseStore store = Stores.open(secure, TIMEOUT, getClass().getClassLoader())) {
            assertThat(store.read("key"))
                    .failsWithin(TIMEOUT.multipliedBy(2))
                    .withThrowableThat()
                    .withMessageContainingAll("TLS", "http://");
        }
    }

    @Test
    void theProbeSeesThatAMissingObjectIsReplaced() {
        S3Records records = Clients.records(SERVER.address(), Clients.OPTIONS.withPrefix("replaced"));
        try (EmulatedLeases store = new EmulatedLeases(records)) {
            var accepted = store.probeReplacementOfMissingRecord().toCompletableFuture();

            assertThat(accepted.join()).isTrue();
        }
    }
}
