package io.mandate.store.kubernetes;

import static io.mandate.store.kubernetes.Kubeconfigs.PLUGIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.mandate.fixtures.KubeApiServer;
import io.mandate.store.support.Json;
import io.mandate.testkit.StoreProcess;
import io.mandate.testkit.internal.LossyProxy;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real server says whom it takes kubectl for, and whom it takes this adapter for, with the same kubeconfig. */
abstract class SameUserAsKubectl {
    private static final String REVIEWS = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
    private static final String REVIEW = "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"SelfSubjectReview\"}";

    private final KubeApiServer cluster;
    private final Kubeconfigs files;

    /** @param cluster accepts the certificates of {@link TestFiles#AUTHORITY} */
    SameUserAsKubectl(KubeApiServer cluster, Path directory) {
        this.cluster = cluster;
        this.files = new Kubeconfigs(directory);
    }

    @BeforeEach
    void writeFiles() throws IOException {
        files.file("ca.crt", cluster.authority());
        files.file("client.crt", TestFiles.CLIENT);
        files.file("client.key", TestFiles.CLIENT_KEY);
        files.file("token", "guest\n");
        files.plugin("{\"token\": \"guest\"}");
    }

    private String server() {
        return "server: 'https://127.0.0.1:" + cluster.address().getPort() + "', certificate-authority: ca.crt";
    }

    private Json reviewOfAdapter(Kubectl kubectl) {
        try (ApiClient client = new ApiClient(files.options(kubectl))) {
            return client.send(false, "POST", REVIEWS, REVIEW).join().object();
        }
    }

    private void assertBothAre(String user, Kubectl kubectl) throws IOException {
        String request = files.file("review", REVIEW).toString();
        Json theirs = Command.run(
                List.of(kubectl.program(), "create", "--raw", REVIEWS, "-f", request), kubectl.environment(), "");

        assertThat(theirs.text("status", "userInfo", "username")).isEqualTo(user);
        assertThat(Json.write(Map.of("status", reviewOfAdapter(kubectl).get("status"))))
                .isEqualTo(Json.write(Map.of("status", theirs.get("status"))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "guest | tokenFile: token",
                "guest | tokenFile: token, token: admin",
                "admin | tokenFile: none, token: admin",
                "test client | client-certificate: client.crt, client-key: ./client.key",
                "admin | token: admin, " + PLUGIN + "}",
                "test client | client-certificate: client.crt, client-key: client.key, " + PLUGIN + "}",
                "ann | token: admin, as: ann, as-uid: '7', as-groups: [a, b], as-user-extra: {a.io/b: [c, d]}"
            })
    void withAUser(String name, String user) throws IOException {
        files.write(server(), user);

        assertBothAre(name, files.kubectl());
    }

    @Test
    void withAPluginThatGivesACertificate() throws IOException {
        files.plugin(
                Json.write(Map.of("clientCertificateData", TestFiles.CLIENT, "clientKeyData", TestFiles.CLIENT_KEY)));
        files.write(server(), PLUGIN + "}");

        assertBothAre("test client", files.kubectl());
    }

    @Test
    void withAPluginThatIsToldOfTheCluster() throws IOException {
        files.write(
                server() + ", tls-server-name: kubernetes.default, extensions: [{name:"
                        + " client.authentication.k8s.io/exec, extension: {audience: a, n: 1, list: [true]}}]",
                PLUGIN + ", provideClusterInfo: true}");

        assertBothAre("guest", files.kubectl());
        assertThat(Files.readAllLines(files.directory().resolve("plugin.asked")).stream()
                        .filter(line -> !line.isEmpty())
                        .map(JsonParser::parseString)
                        .distinct())
                .singleElement()
                .asString()
                .contains("audience");
    }

    @Test
    void withSeveralFilesOfWhichTheFirstCounts() throws IOException {
        files.write(server(), "token: admin");
        files.file("other/secret", "guest");
        Path first = files.file("other/config", "users: [{name: test, user: {tokenFile: secret}}]");
        Path empty = files.file("empty/config", "");

        assertBothAre(
                "guest",
                files.kubectl(String.join(
                        File.pathSeparator,
                        files.directory().resolve("none").toString(),
                        empty.toString(),
                        first.toString(),
                        files.directory().resolve("config").toString())));
    }

    /** Nothing listens at the server's address: only the proxy leads to it. */
    @Test
    void throughAProxy() throws IOException {
        try (LossyProxy proxy = new LossyProxy(cluster.address(), 0)) {
            proxy.grantTunnels();
            files.write(
                    "server: 'https://127.0.0.1:" + StoreProcess.freePort()
                            + "', certificate-authority: ca.crt, proxy-url: 'http://127.0.0.1:" + proxy.port() + "'",
                    "token: guest");

            assertBothAre("guest", files.kubectl());
        }
    }

    @Test
    void aCertificateForTheAddressDoesNotDoIfAnotherNameIsExpected() throws IOException {
        files.write(server() + ", tls-server-name: other.example", "token: guest");

        assertThatThrownBy(() -> reviewOfAdapter(files.kubectl())).hasMessageContaining("other.example");
    }
}
