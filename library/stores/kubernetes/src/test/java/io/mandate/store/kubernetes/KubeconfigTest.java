package io.mandate.store.kubernetes;

import static io.mandate.store.kubernetes.Kubeconfigs.PLUGIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.StoreException;
import io.mandate.store.support.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kubeconfigs that kubectl reads, and credential plugins. No request is sent. */
@Tag("servers")
class KubeconfigTest {
    private static final String SERVER = "server: 'https://127.0.0.1:6443'";

    private final Kubeconfigs files;

    KubeconfigTest(@TempDir Path directory) {
        this.files = new Kubeconfigs(directory);
    }

    private Pod pod() throws IOException {
        files.file("pod/namespace", "of-the-pod");
        files.file("pod/token", "of-the-pod");
        files.file("pod/ca.crt", TestFiles.AUTHORITY);
        return new Pod(
                Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "443"),
                files.directory().resolve("pod"));
    }

    @Test
    void inAPodTheVariableGoesBeforeTheServiceAccount() throws IOException {
        files.write(SERVER, "token: secret");

        KubernetesOptions options = KubernetesStoreProvider.present(files.kubectl(), pod());

        assertThat(options.server()).isEqualTo(URI.create("https://127.0.0.1:6443"));
        assertThat(options.namespace()).isEqualTo("default");
        assertThat(options.token().get()).isEqualTo("secret");
        assertThat(KubernetesStoreProvider.present(files.kubectl(""), pod())
                        .token()
                        .get())
                .isEqualTo("of-the-pod");
    }

    @Test
    void aVariableThatNamesNoFileDoesNotLeadToThePodsCluster() {
        assertThatThrownBy(() -> KubernetesStoreProvider.present(files.kubectl(), pod()))
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll("KUBECONFIG", files.directory().toString(), "no such file", "unset it");
    }

    @Test
    void aContextWithoutANamespaceHasThePodsOrElseTheDefault() throws IOException {
        files.file(".kube/token", "secret");
        files.file(".kube/config", """
                current-context: a
                clusters: [{name: a, cluster: {%s}}]
                users: [{name: a, user: {tokenFile: token}}]
                contexts: [{name: a, context: {cluster: a, user: a}}]
                """.formatted(SERVER));

        assertThat(files.options(files.kubectl("")).namespace()).isEqualTo("default");
        assertThat(KubeconfigSource.options(files.kubectl(""), "a", pod()).namespace())
                .isEqualTo("of-the-pod");
    }

    @Test
    void aTokenFileInUtf16IsNotPassedOverForTheInlineToken(@TempDir Path elsewhere) throws IOException {
        Path token = Files.writeString(elsewhere.resolve("token"), "secret", StandardCharsets.UTF_16);
        files.write(SERVER, "token: inline, tokenFile: '" + token + "'");

        assertThatIllegalStateException()
                .isThrownBy(files::options)
                .withMessageContainingAll(token.toString(), "save it as UTF-8");
    }

    @Test
    void aClientCertificateNeedsNoAuthority() throws IOException {
        files.file("client.crt", TestFiles.CLIENT);
        files.file("client.key", TestFiles.CLIENT_KEY);
        files.write(SERVER, "client-certificate: client.crt, client-key: client.key");

        assertThat(files.options().tls().createSSLEngine()).isNotNull();
    }

    @Test
    void noCredentialIsFetchedForPlainHttp() throws IOException {
        files.plugin("{\"token\": \"secret\"}");
        files.write("server: 'http://127.0.0.1:8001'", PLUGIN + "}");

        assertThat(files.options().token().get()).isEmpty();
        assertThat(files.directory().resolve("plugin.asked")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            insecure-skip-tls-verify: true           | token: a                   | insecure-skip-tls-verify
            proxy-url: 'socks5://127.0.0.1:1080'     | token: a                   | cannot use SOCKS
            proxy-url: 'http://a:secret@127.0.0.1:1' | token: a                   | proxy-url has a password
            tls-server-name: a_b                     | token: a                   | tls-server-name 'a_b'
            certificate-authority: none.crt          | token: a                   | none.crt cannot be read
            disable-compression: true                | auth-provider: {name: oidc} | auth-provider
            disable-compression: true                | username: a, password: secret | username
            disable-compression: true                | as-groups: [a]             | without the setting as
            disable-compression: true                | as: jürgen                 | ASCII
            disable-compression: true                | tokenFile: none            | the tokenFile
            disable-compression: true                | client-certificate: config | client's certificate
            disable-compression: true                | token: 123                 | cannot unmarshal number
            """)
    void whatCannotBeFollowedIsRefusedWithItsCause(String cluster, String user, String cause) throws IOException {
        files.write(SERVER + ", " + cluster, user);

        assertThatIllegalStateException()
                .isThrownBy(files::options)
                .withMessageContaining(cause)
                .withMessageNotContaining("secret");
    }

    @Test
    void aPluginGetsItsArgumentsAndEnvironmentAndIsNotAskedAgainWhileItsTokenLasts() throws IOException {
        files.script("plugin", "echo >>\"$0.runs\"; printf '{\"status\":{\"token\":\"%s\"}}' \"$1-$PROFILE\"");
        files.write(SERVER, PLUGIN + ", args: [billing], env: [{name: PROFILE, value: test}]}");

        KubernetesOptions options = files.options();
        // Google Cloud's kubectl has run the plugin too, to choose the version that fits the server.
        Path runs = files.directory().resolve("plugin.runs");
        Files.delete(runs);

        assertThat(List.of(options.token().get(), options.token().get())).containsOnly("billing-test");
        assertThat(runs).doesNotExist();
    }

    private Plugin plugin() {
        return new Plugin(
                Json.parse("{\"command\": \"./plugin\", \"installHint\": \"see the wiki\"}"),
                Json.ABSENT,
                files.directory()::resolve);
    }

    @Test
    void aCredentialEndsWhenItsPluginSays() throws IOException {
        files.plugin("{\"token\": \"a\", \"expirationTimestamp\": \"2030-01-01T02:00:00+02:00\"}");

        assertThat(plugin().run("").end()).isEqualTo(Instant.parse("2030-01-01T00:00:00Z"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo no session: log in >&2; exit 3                              | exit code 3: no session: log in
            head -c 200000 /dev/zero >&2; echo hello                         | no JSON
            echo {}                                                          | no token and no certificate
            echo '{"status": {"clientKeyData": "a"}}'                        | both are needed
            echo '{"status": {"token": "a", "expirationTimestamp": "soon"}}' | expirationTimestamp 'soon'
            """)
    void aPluginThatFailsIsQuoted(String script, String message) throws IOException {
        files.script("plugin", script);

        assertThatIllegalStateException()
                .isThrownBy(() -> plugin().run(""))
                .withMessageContainingAll("plugin", message);
    }

    @Test
    void aMissingPluginIsNamedWithItsHint() {
        assertThatIllegalStateException()
                .isThrownBy(() -> plugin().run(""))
                .withMessageContainingAll("plugin cannot be run", "see the wiki");
    }

    @Test
    void aProgramThatHangsIsEndedAndTheLimitIsNamed() {
        assertThatIllegalStateException()
                .isThrownBy(() -> Command.run(List.of("sleep", "60"), Map.of(), "", Duration.ofMillis(100)))
                .withMessageContaining("sleep was ended after 100 ms");
    }

    @Test
    void withoutKubectlThereIsAClearMessage() throws IOException {
        Path config = files.write(SERVER, "");
        Kubectl missing =
                new Kubectl(files.directory().resolve("kubectl").toString(), Map.of("KUBECONFIG", config.toString()));

        assertThatIllegalStateException()
                .isThrownBy(() -> files.options(missing))
                .withMessageContainingAll("kubectl cannot be run", "PATH");
    }
}
