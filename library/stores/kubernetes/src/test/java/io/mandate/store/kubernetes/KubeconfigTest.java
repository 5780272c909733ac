package io.mandate.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.store.support.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code kubectl config view --output=json} prints, and credential plugins. */
class KubeconfigTest {
    private static final String CLUSTER = "\"server\":\"https://127.0.0.1:6443\",\"certificate-authority-data\":\""
            + base64(TestFiles.AUTHORITY) + "\"";

    @TempDir
    private Path directory;

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static KubernetesOptions options(String cluster, String user, String context) {
        return new Kubeconfig(Json.parse("{\"clusters\":[{\"name\":\"c\",\"cluster\":{" + cluster
                        + "}}],\"users\":[{\"name\":\"u\",\"user\":{" + user
                        + "}}],\"contexts\":[{\"name\":\"x\",\"context\":{" + context + "}}]}"))
                .options();
    }

    @Test
    void theContextNamesClusterUserAndNamespace() {
        KubernetesOptions options = options(CLUSTER, "\"token\":\"secret\"", "\"namespace\":\"apps\"");

        assertThat(options.server()).isEqualTo(URI.create("https://127.0.0.1:6443"));
        assertThat(options.namespace()).isEqualTo("apps");
        assertThat(options.token().get()).isEqualTo("secret");
    }

    @Test
    void clientCertificatesAreTakenAndTheNamespaceIsDefaultIfThereIsNone() {
        String user = "\"client-certificate-data\":\"" + base64(TestFiles.CLIENT) + "\",\"client-key-data\":\""
                + base64(TestFiles.CLIENT_KEY) + "\"";

        assertThat(options(CLUSTER, user, "").namespace()).isEqualTo("default");
        assertThatThrownBy(() -> options(CLUSTER, user.replace("client-key", "other"), ""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("BEGIN PRIVATE KEY");
    }

    @ParameterizedTest
    @CsvSource({"insecure-skip-tls-verify,''", "tls-server-name,''", "'',auth-provider", "'',as"})
    void settingsThatAreNotSupportedAreRefusedAndNotIgnored(String ofCluster, String ofUser) {
        String cluster = CLUSTER + (ofCluster.isEmpty() ? "" : ",\"" + ofCluster + "\":true");
        String user = ofUser.isEmpty() ? "" : "\"" + ofUser + "\":{}";

        assertThatThrownBy(() -> options(cluster, user, ""))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(ofCluster + ofUser)
                .hasMessageContaining("kubectl proxy");
    }

    private Supplier<String> plugin(String script) throws IOException {
        Path file = Files.writeString(directory.resolve("plugin"), script);
        String exec = "\"exec\":{\"apiVersion\":\"client.authentication.k8s.io/v1\",\"command\":\"sh\",\"args\":[\""
                + file + "\",\"get-token\",\"billing\"],\"env\":[{\"name\":\"PROFILE\",\"value\":\"test\"}]}";
        return options(CLUSTER, exec, "").token();
    }

    /** Prints another token each time. */
    private static String tokenUntil(Instant expires) {
        return "echo run >>\"$0.runs\"\nprintf '{\"status\":{\"token\":\"%s\",\"expirationTimestamp\":\"" + expires
                + "\"}}' \"$1 $2 $PROFILE $(wc -l <\"$0.runs\" | tr -d ' ')\"\n";
    }

    @Test
    void aPluginGetsItsArgumentsAndEnvironmentAndIsAskedAgainBeforeItsTokenExpires() throws IOException {
        Supplier<String> token = plugin(tokenUntil(Instant.now().plusSeconds(60)));

        assertThat(token.get()).isEqualTo("get-token billing test 1");
        assertThat(token.get()).isEqualTo("get-token billing test 2");
    }

    @Test
    void aPluginIsNotAskedAgainWhileItsTokenLasts() throws IOException {
        Supplier<String> token = plugin(tokenUntil(Instant.now().plusSeconds(3_600)));

        assertThat(List.of(token.get(), token.get())).containsOnly("get-token billing test 1");
    }

    @ParameterizedTest
    @CsvSource({
        "echo 'no session: log in' >&2; exit 3, exit code 3: no session: log in",
        "echo hello, no JSON",
        "echo '{}', no token"
    })
    void aPluginThatFailsIsQuoted(String script, String message) throws IOException {
        Supplier<String> token = plugin(script);

        assertThatThrownBy(token::get)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("sh ")
                .hasMessageContaining(message);
    }

    @Test
    void withoutKubectlThereIsAClearMessage() {
        assertThatThrownBy(() -> Kubeconfig.read(directory.resolve("kubectl").toString(), List.of()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("kubectl")
                .hasMessageContaining("PATH");
    }
}
