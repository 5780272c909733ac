package io.mandate.store.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.fixtures.http.ScriptedServer;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a user reads when Azure does not do what it is asked for. */
class FailuresTest {
    private static String failureOfWrite(int status, String errorCode, String body) {
        ScriptedServer server = new ScriptedServer((request, exchange) -> {
            if (!errorCode.isEmpty()) {
                exchange.getResponseHeaders().add("x-ms-error-code", errorCode);
            }
            ScriptedServer.reply(exchange, status, body);
        });
        AzureBlobOptions options = AzureBlobOptions.of("account", "elections")
                .withEndpoint(URI.create(server.url()))
                .withCredential(AzureCredential.key("c2VjcmV0"))
                .withTimeout(Duration.ofSeconds(30));
        try (server;
                BlobRecords records = new BlobRecords(options)) {
            return String.valueOf(assertThatThrownBy(() -> records.compareAndSet("keys/1", "", "content", "a test")
                            .toCompletableFuture()
                            .join())
                    .cause()
                    .actual()
                    .getMessage());
        }
    }

    @Test
    void aMissingRoleIsNamed() {
        assertThat(failureOfWrite(
                        403,
                        "AuthorizationPermissionMismatch",
                        "<Error><Message>This request is not authorized to perform this operation.\nRequestId:1"
                                + "</Message></Error>"))
                .startsWith("Azure container account/elections did not write a blob: AuthorizationPermissionMismatch"
                        + " (This request is not authorized to perform this operation.); ")
                .contains("an identity the role 'Storage Blob Data Contributor' for the container");
    }

    @Test
    void anOverloadedServerLeavesOpenWhetherTheWriteTookEffect() {
        assertThat(failureOfWrite(503, "ServerBusy", ""))
                .isEqualTo("Azure container account/elections did not write a blob: ServerBusy");
    }

    /** The status alone would be that of a blob with another version. */
    @Test
    void anAnswerOfAnotherServerIsNoRefusal() {
        assertThat(failureOfWrite(412, "", "<html>Welcome</html>"))
                .contains("the answer 412 is not that of Azure Storage");
    }

    @Test
    void aWriteWithoutAVersionIsNoSuccess() {
        assertThat(failureOfWrite(201, "", "")).contains("answered without an ETag");
    }

    @Test
    void theEndpointOfTheSecondRegionIsRefused() {
        AzureBlobOptions options = AzureBlobOptions.of("account", "elections");
        assertThatThrownBy(() -> options.withEndpoint(URI.create("https://account-secondary.blob.core.windows.net")))
                .hasMessageContaining("leave out '-secondary'");
    }

    @ParameterizedTest
    @CsvSource({"429, limits requests", "502, is overloaded or down"})
    void aBusyProxyIsNoWrongAddress(int status, String advice) {
        assertThat(failureOfWrite(status, "", "<html>Later</html>"))
                .contains(status + "", advice)
                .doesNotContain("address");
    }
}
