package io.mandate.store.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodTest {
    private static final Map<String, String> ENVIRONMENT =
            Map.of("KUBERNETES_SERVICE_HOST", "10.96.0.1", "KUBERNETES_SERVICE_PORT", "443");

    @TempDir
    private Path account;

    @BeforeEach
    void mountServiceAccount() throws IOException {
        Files.writeString(account.resolve("namespace"), "billing");
        Files.writeString(account.resolve("token"), "first\n");
        Files.writeString(account.resolve("ca.crt"), TestFiles.AUTHORITY);
    }

    @Test
    void aPodKnowsTheServerTheNamespaceAndItsToken() {
        KubernetesOptions options = new Pod(ENVIRONMENT, account).options();

        assertThat(options.server()).isEqualTo(URI.create("https://10.96.0.1:443"));
        assertThat(options.namespace()).isEqualTo("billing");
        assertThat(options.token().get()).isEqualTo("first");
    }

    @Test
    void theTokenIsReadAgainBecauseTheKubeletReplacesIt() throws IOException {
        KubernetesOptions options = new Pod(ENVIRONMENT, account).options();
        Files.writeString(account.resolve("token"), "second\n");

        assertThat(options.token().get()).isEqualTo("second");
    }

    @Test
    void anAddressOfVersion6GetsItsBrackets() {
        Map<String, String> environment =
                Map.of("KUBERNETES_SERVICE_HOST", "fd00:10:96::1", "KUBERNETES_SERVICE_PORT", "443");

        assertThat(new Pod(environment, account).options().server())
                .isEqualTo(URI.create("https://[fd00:10:96::1]:443"));
    }

    @Test
    void aProcessOutsideAClusterIsToldWhatToUse() {
        assertThatThrownBy(() -> new Pod(Map.of(), account).options())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("KUBERNETES_SERVICE_HOST")
                .hasMessageContaining("KubernetesOptions.kubeconfig()");
    }

    @Test
    void aPodWithoutAServiceAccountIsToldSo() throws IOException {
        Files.delete(account.resolve("token"));

        assertThatThrownBy(() -> new Pod(ENVIRONMENT, account).options())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(account.resolve("token").toString())
                .hasMessageContaining("automountServiceAccountToken");
    }
}
