package io.mandate.store.zookeeper;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import io.mandate.testkit.internal.tools.Answers;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A server in this JVM, whose counters a test can set. Its sessions last 40 s at most, as by default. */
@Tag("integration")
@Timeout(120)
@SuppressWarnings("NullAway.Init") // before each test
class ServerLimitsTest {
    private ZooKeeperServer server;
    private ServerCnxnFactory connections;
    private ZooKeeperOptions options;

    @BeforeEach
    void start(@TempDir File directory) throws Exception {
        server = new ZooKeeperServer(directory, directory, 2_000);
        connections = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        connections.startup(server);
        options = ZooKeeperOptions.of("127.0.0.1:" + connections.getLocalPort()).withTimeout(Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() throws Exception {
        connections.shutdown();
        server.getZKDatabase().close();
    }

    private VersionedRecord recordAt(ZooKeeperRecords records, int dataVersion) {
        Answers.await(() -> records.compareAndSet("keys/1", "", "first", ""));
        server.getZKDatabase().getNode("/mandate/keys/1").stat.setVersion(dataVersion);
        return Answers.await(() -> records.read("keys/1"));
    }

    @Test
    void aRecordGoesOnAfterItsVersionHasUsedUp32Bits() {
        try (ZooKeeperRecords records = new ZooKeeperRecords(options)) {
            String old = recordAt(records, -2).version();

            String next = Answers.await(() -> records.compareAndSet("keys/1", old, "second", ""))
                    .orElseThrow();

            assertThat(Answers.await(() -> records.compareAndSet("keys/1", old, "stale", "")))
                    .isEmpty();
            assertThat(Answers.await(() -> records.read("keys/1"))).isEqualTo(new VersionedRecord("second", next));
            assertThat(records.compareAndSet("keys/1", next, "third", "")
                            .toCompletableFuture()
                            .join())
                    .isPresent();
        }
    }

    /** An empty record would have its fencing tokens begin anew. */
    @Test
    void theRemedyForAVersionThatCannotBeComparedKeepsTheContent() {
        try (ZooKeeperRecords records = new ZooKeeperRecords(options)) {
            String any = recordAt(records, -1).version();

            assertThatThrownBy(
                            records.compareAndSet("keys/1", any, "second", "").toCompletableFuture()::join)
                    .hasMessageContaining("the same content");
        }
    }

    @Test
    void recordsMayBeAtTheTopOfTheEnsemble() {
        try (ZooKeeperRecords records = new ZooKeeperRecords(options.withRoot("/"))) {
            Answers.await(() -> records.compareAndSet("keys/1", "", "content", ""));

            assertThat(records.read("keys/1").toCompletableFuture().join().content())
                    .isEqualTo("content");
        }
    }

    @Test
    void aTimeoutThatTheSessionCutsIsTold() {
        Logger logger = (Logger) LoggerFactory.getLogger(Connection.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try (ZooKeeperRecords records = new ZooKeeperRecords(options.withTimeout(Duration.ofSeconds(60)))) {
            eventually(
                    "an answer",
                    () -> Answers.await(() -> records.read("keys/1")).isAbsent());
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("timeout-shortened", "asked-ms=60000 granted-ms=26666", "maxSessionTimeout");
    }
}
