package io.mandate.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ZooKeeperStoreProviderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Test
    void anAddressOpensAStore() {
        try (LeaseStore store = Stores.open("zk://127.0.0.1:1,127.0.0.1:2/app")) {
            assertThat(store.guarantees().store()).isEqualTo("ZooKeeper at 127.0.0.1:1,127.0.0.1:2/app");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Stores.open("zk://"))
                .withMessageContaining("host:2181");
    }

    @Test
    void theSchemeMayBeSpelledOut() {
        try (LeaseStore store = Stores.open("zookeeper://127.0.0.1:1/app")) {
            assertThat(store.guarantees().store()).isEqualTo("ZooKeeper at 127.0.0.1:1/app");
        }
    }

    @Test
    void credentialsComeFromTheEnvironment() {
        Map<String, String> environment = Map.of("ZOOKEEPER_DIGEST", "app:secret");

        assertThat(new ZooKeeperStoreProvider(environment).options("zk://zk1/app", TIMEOUT))
                .isEqualTo(ZooKeeperOptions.of("zk1/app").withTimeout(TIMEOUT).withDigest("app:secret"));
        assertThat(new ZooKeeperStoreProvider(Map.of("ZOOKEEPER_DIGEST_FILE", "digests"))
                        .options("zk://zk1/app", TIMEOUT))
                .isEqualTo(ZooKeeperOptions.of("zk1/app").withTimeout(TIMEOUT).withDigestFile(Path.of("digests")));
        assertThat(new ZooKeeperStoreProvider(Map.of()).options("zk://zk1/app", TIMEOUT))
                .isEqualTo(ZooKeeperOptions.of("zk1/app").withTimeout(TIMEOUT));
    }
}
