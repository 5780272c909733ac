package io.mandate.store.azure;

import static io.mandate.fixtures.http.ScriptedServer.always;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.mandate.fixtures.http.ScriptedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where tokens come from, by what Azure puts into the environment of a process. */
class ManagedIdentityTest {
    private static ScriptedServer service(long lifeSeconds) {
        return new ScriptedServer(always(
                200,
                "{\"token_type\":\"Bearer\",\"expires_in\":\"" + lifeSeconds + "\",\"access_token\":\"a.b-c_d\"}"));
    }

    @Test
    void aVirtualMachineAsksItsMetadataService() throws IOException {
        try (ScriptedServer service = service(3_600)) {
            ManagedIdentity identity = new ManagedIdentity(Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.url()));

            assertThat(identity.get().value()).isEqualTo("a.b-c_d");
            assertThat(service.requests())
                    .singleElement()
                    .asString()
                    .startsWith("GET /metadata/identity/oauth2/token?api-version=2018-02-01"
                            + "&resource=https%3A%2F%2Fstorage.azure.com%2F ")
                    .contains("Metadata=[true]");
        }
    }

    @Test
    void aTokenThatTheServiceHasKeptEndsWhenItSaysAndNotAWholeLifeLater() throws IOException {
        long end = Instant.now().getEpochSecond() + 300;
        try (ScriptedServer service = new ScriptedServer(
                always(200, "{\"access_token\":\"a\",\"expires_in\":\"86400\",\"expires_on\":\"" + end + "\"}"))) {
            ManagedIdentity identity = new ManagedIdentity(Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.url()));

            assertThat(identity.get().end()).isEqualTo(Instant.ofEpochSecond(end));
        }
    }

    @Test
    void aTokenWithOnlyALifeEndsAfterIt() throws IOException {
        try (ScriptedServer service = service(3_600)) {
            ManagedIdentity identity = new ManagedIdentity(Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.url()));
            Instant before = Instant.now();

            assertThat(identity.get().end().minusSeconds(3_600)).isBetween(before, Instant.now());
        }
    }

    /** There is no such file, so nothing could be sent. */
    @Test
    void thePodsTokenIsNotSentToAnotherHostInPlainHttp(@TempDir Path directory) {
        ManagedIdentity identity = new ManagedIdentity(Map.of(
                "AZURE_AUTHORITY_HOST",
                "http://login.invalid",
                "AZURE_FEDERATED_TOKEN_FILE",
                directory.resolve("none").toString()));

        assertThatIllegalStateException().isThrownBy(identity::get).withMessageContaining("begin it with https://");
    }

    @Test
    void anApplicationOfAppServiceAsksTheServiceThatItsEnvironmentNames() throws IOException {
        long end = System.currentTimeMillis() / 1_000 + 3_600;
        try (ScriptedServer service = new ScriptedServer(
                always(200, "{\"access_token\": \"a.b\", \"expires_on\": \"" + end + "\", \"resource\": \"r\"}"))) {
            ManagedIdentity identity = new ManagedIdentity(Map.of(
                    "IDENTITY_ENDPOINT",
                    service.url() + "/msi/token",
                    "IDENTITY_HEADER",
                    "s",
                    "AZURE_CLIENT_ID",
                    "me"));

            assertThat(identity.get().value()).isEqualTo("a.b");
            assertThat(service.requests())
                    .singleElement()
                    .asString()
                    .startsWith("GET /msi/token?api-version=2019-08-01&resource=https%3A%2F%2Fstorage.azure.com%2F"
                            + "&client_id=me ")
                    .containsIgnoringCase("X-IDENTITY-HEADER=[s]");
        }
    }

    @Test
    void aPodExchangesTheTokenOfItsServiceAccount(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "pod.token\n");
        try (ScriptedServer service = service(3_600)) {
            ManagedIdentity identity = new ManagedIdentity(Map.of(
                    "AZURE_AUTHORITY_HOST",
                    service.url() + "/",
                    "AZURE_TENANT_ID",
                    "tenant",
                    "AZURE_CLIENT_ID",
                    "me",
                    "AZURE_FEDERATED_TOKEN_FILE",
                    file.toString()));

            assertThat(identity.get().value()).isEqualTo("a.b-c_d");
            assertThat(service.requests())
                    .singleElement()
                    .asString()
                    .startsWith("POST /tenant/oauth2/v2.0/token ")
                    .contains(
                            "grant_type=client_credentials",
                            "client_id=me",
                            "scope=https%3A%2F%2Fstorage.azure.com%2F.default",
                            "client_assertion_type=urn%3Aietf%3Aparams%3Aoauth%3Aclient-assertion-type%3Ajwt-bearer",
                            "client_assertion=pod.token");
        }
    }

    @Test
    void aRefusalNamesTheRemedy() throws IOException {
        try (ScriptedServer service = new ScriptedServer(always(400, "{\"error\":\"Identity not found\"}"))) {
            ManagedIdentity identity = new ManagedIdentity(Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.url()));

            assertThatIllegalStateException()
                    .isThrownBy(identity::get)
                    .withMessageContainingAll("Identity not found", "see whether this process has a managed identity");
        }
    }

    @Test
    void aHostWithoutAnIdentityIsToldSo() throws IOException {
        ScriptedServer service = service(0);
        service.close();
        ManagedIdentity identity = new ManagedIdentity(Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.url()));

        assertThatIllegalStateException()
                .isThrownBy(identity::get)
                .withMessageContainingAll("no managed identity is found", "use a key, a signature or a token");
    }

    @Test
    void onlyTheMembersOfTheAnswerItselfCountAndTheirEscapesAreRead() throws IOException {
        String answer = """
                {"former": {"access_token": "old", "expires_in": 0}, "access_token": "a\\/b", "expires_in": 3600}
                """;
        try (ScriptedServer service = new ScriptedServer(always(200, answer))) {
            ManagedIdentity identity = new ManagedIdentity(Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.url()));

            assertThat(identity.get().value()).isEqualTo("a/b");
            assertThat(service.requests()).hasSize(1);
        }
    }

    @Test
    void aPageThatIsNoJsonHasNoToken() throws IOException {
        try (ScriptedServer service = new ScriptedServer(always(200, "<p>Example: \"access_token\": \"abc\"</p>"))) {
            ManagedIdentity identity = new ManagedIdentity(Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.url()));

            assertThatIllegalStateException()
                    .isThrownBy(identity::get)
                    .withMessageContaining("without an access token");
        }
    }

    @ParameterizedTest
    @CsvSource({"429, limits requests", "500, is overloaded or down"})
    void aBusyServiceIsNoMissingIdentity(int status, String advice) {
        try (ScriptedServer service = new ScriptedServer(always(status, "Later"))) {
            ManagedIdentity identity = new ManagedIdentity(Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", service.url()));

            assertThatIllegalStateException()
                    .isThrownBy(identity::get)
                    .withMessageContaining(advice)
                    .withMessageNotContaining("AZURE_CLIENT_ID");
        }
    }
}
