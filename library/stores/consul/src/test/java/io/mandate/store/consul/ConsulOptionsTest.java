package io.mandate.store.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsulOptionsTest {
    private static final ConsulOptions OPTIONS = ConsulOptions.of(URI.create("http://localhost:8500"));
    private static final ConsulOptions WITH_TIMEOUT = OPTIONS.withTimeout(ConsulOptions.TIMEOUT_DEFAULT);

    @ParameterizedTest
    @ValueSource(strings = {"localhost:8500", "consul://localhost:8500", "http://localhost:8500/v1", "http:///", "/"})
    void agentsInAnotherFormAreRefused(String agent) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConsulOptions.of(URI.create(agent)))
                .withMessageContainingAll("'" + agent + "'", "http://localhost:8500");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/mandate", "mandate/", "a//b", "a b", "\"", "ä"})
    void rootsThatWouldNeedEscapesAreRefused(String root) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OPTIONS.withRoot(root))
                .withMessageContainingAll("'" + root + "'", "such as mandate");
    }

    @Test
    void whatIsOutOfBoundsIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OPTIONS.withTimeout(Duration.ofSeconds(61)))
                .withMessageContainingAll("PT1M1S", "PT0.1S", "PT1M");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OPTIONS.withToken("secret\n"))
                .withMessageNotContaining("secret\n")
                .withMessageContaining("token");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OPTIONS.withDatacenter("dc1&stale"))
                .withMessageContainingAll("datacenter", "'dc1&stale'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OPTIONS.withNamespace("a b"))
                .withMessageContainingAll("namespace", "'a b'");
    }

    @Test
    void theTokenIsNotPrinted() {
        assertThat(OPTIONS.withToken("secret")).asString().contains("localhost").doesNotContain("secret");
    }

    @Test
    void anAddressOpensAStore() {
        try (LeaseStore store = Stores.open("consul://127.0.0.1:1")) {
            assertThat(store.guarantees().store()).isEqualTo("Consul at http://127.0.0.1:1");
        }
        try (LeaseStore store = Stores.open("consuls://127.0.0.1:1")) {
            assertThat(store.guarantees().store()).isEqualTo("Consul at https://127.0.0.1:1");
        }
    }

    @Test
    void theEnvironmentAddsToAnAddress() {
        ConsulStoreProvider provider = new ConsulStoreProvider(
                Map.of("CONSUL_HTTP_TOKEN", "secret", "CONSUL_DATACENTER", "dc2", "CONSUL_NAMESPACE", "team"));

        assertThat(provider.options("consul://localhost:8500", ConsulOptions.TIMEOUT_DEFAULT))
                .isEqualTo(
                        WITH_TIMEOUT.withToken("secret").withDatacenter("dc2").withNamespace("team"));
    }

    @Test
    void theEnvironmentNamesAPartitionAndAFileForATokenThatItLacks() {
        assertThat(optionsOf(Map.of("CONSUL_HTTP_TOKEN_FILE", "token", "CONSUL_PARTITION", "east")))
                .isEqualTo(WITH_TIMEOUT.withTokenFile(Path.of("token")).withPartition("east"));
        assertThat(optionsOf(Map.of("CONSUL_HTTP_TOKEN_FILE", "token", "CONSUL_HTTP_TOKEN", "secret")))
                .isEqualTo(WITH_TIMEOUT.withToken("secret"));
    }

    private static ConsulOptions optionsOf(Map<String, String> environment) {
        return new ConsulStoreProvider(environment).options("consul://localhost:8500", ConsulOptions.TIMEOUT_DEFAULT);
    }
}
