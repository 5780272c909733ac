package io.mandate.store.azure;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.internal.tools.Answers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Mistakes of users and administrators, and what they are told. */
@Tag("servers")
@Timeout(120)
class AzureBlobStoreTest {
    @RegisterExtension
    static final Azurite SERVER = new Azurite();

    private static AbstractThrowableAssert<?, ?> assertFailure(CompletionStage<?> answer) {
        return assertThatThrownBy(() -> answer.toCompletableFuture().join())
                .cause()
                .isInstanceOf(StoreException.class);
    }

    private static AbstractThrowableAssert<?, ?> assertFailure(AzureBlobOptions options) {
        try (BlobRecords records = new BlobRecords(options)) {
            return assertFailure(records.read("keys/1"));
        }
    }

    @Test
    void aMissingContainerIsNamedWithTheCommandThatCreatesIt() {
        AzureBlobOptions options = AzureBlobOptions.of(Azurite.ACCOUNT, "missing")
                .withEndpoint(SERVER.endpoint())
                .withCredential(AzureCredential.key(Azurite.KEY));

        assertFailure(options)
                .hasMessage("there is no Azure container devstoreaccount1/missing: create it with 'az storage container"
                        + " create --account-name devstoreaccount1 --name missing --auth-mode login'");
    }

    @Test
    void aMissingContainerIsNeitherEmptyNorAnotherVersion() {
        AzureBlobOptions missing = AzureBlobOptions.of(Azurite.ACCOUNT, "missing")
                .withEndpoint(SERVER.endpoint())
                .withTimeout(Duration.ofSeconds(30));
        for (AzureCredential credential :
                List.of(AzureCredential.key(Azurite.KEY), AzureCredential.signature(Azurite.signature("rwc")))) {
            try (LeaseStore store = AzureBlobStore.connect(missing.withCredential(credential));
                    BlobRecords records = new BlobRecords(missing.withCredential(credential))) {
                Stream.of(
                                store.read("k"),
                                store.list("jobs/", 10),
                                store.grant(10_000),
                                records.compareAndSet("keys/1", "", "content", "a test"),
                                records.compareAndSet("keys/1", "\"0x1\"", "content", "a test"))
                        .forEach(answer -> assertFailure(answer).hasMessageContaining("there is no Azure container"));
            }
        }
    }

    @Test
    void aSignatureIsEnough() {
        AzureBlobOptions options = SERVER.options()
                .withPrefix("signature")
                .withCredential(AzureCredential.signature("?" + Azurite.signature("rwc")));
        try (LeaseStore store = AzureBlobStore.connect(options)) {
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));
            assertThat(store.read("k").toCompletableFuture().join()).isPresent();
        }
    }

    @Test
    void aSignatureThatDoesNotAllowToWriteIsToldSo() {
        AzureBlobOptions options = SERVER.options().withCredential(AzureCredential.signature(Azurite.signature("r")));
        try (BlobRecords records = new BlobRecords(options)) {
            assertThat(records.read("keys/1").toCompletableFuture().join().isAbsent())
                    .isTrue();
            assertFailure(records.compareAndSet("keys/1", "", "content", "a test"))
                    .hasMessageContainingAll(
                            "did not write a blob: AuthorizationPermissionMismatch", "the permissions rcw");
        }
    }

    /** Azure has the code AuthenticationFailed here. */
    @Test
    void aWrongKeyIsToldSo() {
        assertFailure(SERVER.options().withCredential(AzureCredential.key("c2VjcmV0")))
                .hasMessageContainingAll(
                        "did not read a blob: AuthorizationFailure", "whether the credential is right");
    }

    /** Its error has the same status as a refused condition. */
    @Test
    void aLeasedBlobIsNoBlobWithAnotherVersion() throws Exception {
        try (BlobRecords records = new BlobRecords(SERVER.options().withPrefix("leased"))) {
            String version = records.compareAndSet("keys/1", "", "content", "a test")
                    .toCompletableFuture()
                    .join()
                    .orElseThrow();
            assertThat(SERVER.send(
                                    "PUT",
                                    Azurite.CONTAINER + "/leased/keys/1?comp=lease",
                                    "x-ms-lease-action",
                                    "acquire",
                                    "x-ms-lease-duration",
                                    "-1")
                            .statusCode())
                    .isEqualTo(201);

            assertFailure(records.compareAndSet("keys/1", version, "other content", "a test"))
                    .hasMessageContainingAll("LeaseIdMissing", "az storage blob lease break");
        }
    }

    @Test
    void aStoreOpensWithoutAServerAndOutlivesRestarts() throws Exception {
        SERVER.process().kill();
        try (LeaseStore store = AzureBlobStore.connect(SERVER.options().withPrefix("restarts"))) {
            assertFailure(store.read("k")).hasMessageContainingAll("devstoreaccount1/elections cannot be reached");
            SERVER.restart();
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));
            SERVER.process().freeze();
            try (BlobRecords hasty = new BlobRecords(SERVER.options().withTimeout(Duration.ofMillis(200)))) {
                assertFailure(hasty.read("keys/1")).hasMessageContaining("has not answered within 200 ms");
            } finally {
                SERVER.process().thaw();
            }
            assertThat(Answers.await(() -> store.read("k"))).isPresent();
        }
    }

    @Test
    void closingEndsAllThreads() {
        Set<String> before = threads();
        BlobRecords records = new BlobRecords(SERVER.options());
        Answers.await(() -> records.read("keys/1"));
        assertThat(threads()).anyMatch(name -> !before.contains(name));
        records.close();

        eventually("the threads end", AzureBlobStoreTest::threads, before::containsAll);
    }

    private static Set<String> threads() {
        // A client that was replaced in another test ends when it is garbage.
        System.gc();
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("mandate-azure") || name.startsWith("HttpClient"))
                .collect(Collectors.toSet());
    }
}
