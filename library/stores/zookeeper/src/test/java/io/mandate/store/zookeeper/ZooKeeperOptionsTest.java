package io.mandate.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ZooKeeperOptionsTest {
    private static final ZooKeeperOptions OPTIONS = ZooKeeperOptions.of("zk1:2181,zk2:2181");

    @ParameterizedTest
    @CsvSource({
        "zk1:2181, /mandate, /mandate",
        "zk1:2181/, /mandate, /mandate",
        "'zk1:2181,zk2:2181/app/one', /mandate, /app/one/mandate",
        "zk1:2181/app, /, /app",
        "[::1]:2181/app, /elections, /app/elections",
        "zk1, /, ''"
    })
    void recordsAreBelowThePathOfTheServersAndTheRoot(String servers, String root, String path) {
        assertThat(ZooKeeperOptions.of(servers).withRoot(root).path()).isEqualTo(path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "zk1:2181 zk2:2181", "zk1:port", "http://zk1:2181", "zk1:99999", "zk1:2181/app/"})
    void serversInAnotherFormAreRefused(String servers) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ZooKeeperOptions.of(servers))
                .withMessageContainingAll("'" + servers + "'", "host:2181");
    }

    @Test
    void whatIsOutOfBoundsIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OPTIONS.withRoot("mandate"))
                .withMessageContainingAll("'mandate'", "/mandate");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OPTIONS.withTimeout(Duration.ofMillis(99)))
                .withMessageContainingAll("PT0.099S", "PT0.1S", "PT1M");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OPTIONS.withDigest(":secret"))
                .withMessageContaining("user:password")
                .withMessageNotContaining("secret");
    }

    @Test
    void secretsAreNotPrinted() {
        assertThat(OPTIONS.withDigest("app:secret").withClientProperty("zookeeper.ssl.keyStore.password", "secret"))
                .asString()
                .contains("zk1")
                .doesNotContain("secret");
    }

    /** Otherwise a record that is longer than the client reads would cut the connection again and again. */
    @Test
    void aClientThatCannotReadLongRecordsIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ZooKeeperStore.connect(OPTIONS.withClientProperty("jute.maxbuffer", "250000")))
                .withMessageContainingAll("jute.maxbuffer", "250000", "1048575");
    }

    @Test
    void aClientForTlsGetsASocketForTls() {
        ZooKeeperOptions secure = OPTIONS.withClientProperty("zookeeper.client.secure", "true");

        assertThat(secure.clientConfig(1).getProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET))
                .isEqualTo("ClientCnxnSocketNetty");
        assertThat(OPTIONS.clientConfig(1).getProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET))
                .isNull();
    }
}
