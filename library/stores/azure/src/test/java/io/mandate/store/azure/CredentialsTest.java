package io.mandate.store.azure;

import static io.mandate.fixtures.http.ScriptedServer.always;
import static io.mandate.fixtures.http.ScriptedServer.reply;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.http.ScriptedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Credentials expire and are replaced under a running store. */
class CredentialsTest {
    private static final long TTL_MILLIS = 300_000;

    @AutoClose
    private final FakeAzure azure;

    CredentialsTest() throws IOException, GeneralSecurityException {
        azure = new FakeAzure();
    }

    private static <A> A soon(CompletionStage<A> answer) throws Exception {
        return answer.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static AzureCredential ofMachine(ScriptedServer service) {
        return AzureCredential.managedIdentity(Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.url()));
    }

    @Test
    void noRenewalFailsWhenATokenIsWithdrawnAndThePodsFileHasBeenReplaced(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "first");
        azure.accept("for-first"::equals);
        try (ScriptedServer entra = new ScriptedServer((request, exchange) -> reply(
                        exchange,
                        200,
                        "{\"expires_in\":86400,\"access_token\":\"for-"
                                + request.body().replaceFirst(".*client_assertion=(\\w+).*", "$1") + "\"}"));
                LeaseStore store = azure.connect(AzureCredential.managedIdentity(Map.of(
                        "AZURE_AUTHORITY_HOST",
                        entra.url(),
                        "AZURE_TENANT_ID",
                        "tenant",
                        "AZURE_FEDERATED_TOKEN_FILE",
                        file.toString())))) {
            long lease = soon(store.grant(TTL_MILLIS)).leaseId();

            Files.writeString(file, "second");
            azure.accept("for-second"::equals);

            assertThat(soon(store.renew(lease))).isPresent();
            assertThat(entra.requests()).hasSize(2);
        }
    }

    @Test
    void noRenewalFailsWhenASignatureIsReplaced() throws Exception {
        AtomicReference<String> signature = new AtomicReference<>("sig=first");
        azure.accept(query -> query.equals(signature.get()));
        try (LeaseStore store = azure.connect(AzureCredential.signatures(signature::get))) {
            long lease = soon(store.grant(TTL_MILLIS)).leaseId();

            signature.set("sig=second");

            assertThat(soon(store.renew(lease))).isPresent();
        }
    }

    @Test
    void aTokenThatStaysRefusedIsSentOnceAndTheRefusalIsReported() {
        try (LeaseStore store = azure.connect(AzureCredential.token(() -> "expired"))) {
            assertThatThrownBy(() -> soon(store.read("key")))
                    .hasMessageContainingAll("InvalidAuthenticationInfo", "has not expired");
        }
        assertThat(azure.refusals).hasValue(1);
    }

    @Test
    void aSlowSourceIsNotBlamedOnAzure() {
        CompletableFuture<String> token = new CompletableFuture<String>().orTimeout(60, TimeUnit.SECONDS);
        try (LeaseStore store = azure.connect(AzureCredential.token(token::join), Duration.ofMillis(100))) {
            eventually(
                    "the source is named",
                    () -> soon(store.read("key")
                            .handle((entry, failure) ->
                                    String.valueOf(failure).contains("the source of its credential"))));
        } finally {
            token.complete("late");
        }
    }

    @Test
    void noTokenIsFetchedForPlainHttp() throws IOException {
        try (ScriptedServer service = new ScriptedServer(always(200, "{\"access_token\":\"secret\"}"))) {
            AzureBlobOptions options = new AzureBlobStoreProvider(Map.of())
                    .options("azure-blob:account/elections?endpoint=" + service.url());

            for (AzureCredential credential :
                    new AzureCredential[] {ofMachine(service), AzureCredential.token(() -> "secret")}) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> AzureBlobStore.connect(options.withCredential(credential)))
                        .withMessageContainingAll(service.url(), "plain HTTP", "AZURE_STORAGE_KEY");
            }
            assertThat(service.requests()).isEmpty();
        }
    }

    /** Each token is its own end, and the service claims a day for it, as that of a virtual machine does. */
    @Test
    @Tag("long")
    void aTermOutlastsManyTokens() throws Exception {
        azure.accept(token -> Instant.now().getEpochSecond() < Long.parseLong(token));
        try (ScriptedServer service = new ScriptedServer((request, exchange) ->
                        reply(exchange, 200, """
                        {"access_token": "%1$d", "expires_on": "%1$d", "expires_in": "86400"}
                        """.formatted(Instant.now().getEpochSecond() + 4)));
                LeaseStore store = azure.connect(ofMachine(service));
                Election election = Election.on(store)
                        .name("billing")
                        .ttl(Duration.ofSeconds(10))
                        .join();
                Leadership leading = soon(election.lead())) {
            eventually("eight tokens were used", () -> service.requests().size() >= 8);

            leading.term().requireValid(Duration.ZERO);
        }
    }
}
