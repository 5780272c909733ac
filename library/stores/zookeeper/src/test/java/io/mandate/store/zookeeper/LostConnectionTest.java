package io.mandate.store.zookeeper;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.fixtures.Ensemble;
import io.mandate.testkit.internal.tools.Answers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three servers, and a client whose connection to one of them is lost in every way. */
@Tag("servers")
@Timeout(120)
class LostConnectionTest {
    @AutoClose
    private static final Ensemble ENSEMBLE = Ensemble.start(3);

    private final ZooKeeperRecords records = new ZooKeeperRecords(ZooKeeperOptions.of(ENSEMBLE.addresses()));

    @AfterEach
    void close() {
        records.close();
    }

    private ZooKeeper client() {
        return Answers.await(() -> records.connection.ask(false, CompletableFuture::completedFuture));
    }

    private static int serverOf(ZooKeeper client) {
        return IntStream.range(0, ENSEMBLE.size())
                .filter(server -> client.toString().contains("127.0.0.1:" + ENSEMBLE.portOf(server) + " lastZxid"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no server in " + client));
    }

    private String write(String name, String content) {
        return Answers.await(() -> records.read(name)
                        .thenCompose(found -> records.compareAndSet(name, found.version(), content, "")))
                .orElseThrow();
    }

    @Test
    void anExpiredSessionIsReplacedAndItsWatchesGoOn() throws Exception {
        write("test/1", "first");
        AtomicInteger calls = new AtomicInteger();
        try (Watch watch = records.watch("test/1", calls::incrementAndGet)) {
            eventually("the watch begins", calls::get, count -> count > 0);
            ZooKeeper client = client();
            // The session ends with the first client that closes it.
            CompletableFuture<WatchedEvent> connected = new CompletableFuture<>();
            ZooKeeper other = new ZooKeeper(
                    ENSEMBLE.addresses(),
                    60_000,
                    connected::complete,
                    client.getSessionId(),
                    client.getSessionPasswd());
            connected.join();
            other.close();
            eventually("another session begins", this::client, present -> present != client);
            int before = eventually("the interruption is reported", calls::get, count -> count > 1);

            write("test/1", "second");
            eventually("a later change is reported", calls::get, count -> count > before);
            assertThat(watch).isNotNull();
        }
    }

    /** Its connections stay open, and ZooKeeper's own client would wait for 40 seconds here. */
    @Test
    void aFrozenServerIsLeft() throws Exception {
        ZooKeeper client = client();
        int server = serverOf(client);
        ENSEMBLE.server(server).freeze();
        try {
            write("test/2", "content");
            assertThat(serverOf(client())).isNotEqualTo(server);
        } finally {
            ENSEMBLE.server(server).thaw();
        }
    }

    @Test
    void closingEndsAllThreads() {
        write("test/3", "content");
        records.close();

        eventually(
                "the threads end",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .map(Thread::getName)
                        .filter(name -> name.startsWith("mandate-zookeeper"))
                        .toList(),
                names -> names.isEmpty());
    }

    /** For all that this leader knows, the others have elected another one, which has acknowledged writes since. */
    @Test
    void aLeaderWithoutItsFollowersAnswersNoRead() throws Exception {
        write("test/4", "content");
        int leader = ENSEMBLE.leader();
        int[] followers = IntStream.range(0, ENSEMBLE.size())
                .filter(server -> server != leader)
                .toArray();
        try (ZooKeeperRecords atLeader =
                new ZooKeeperRecords(ZooKeeperOptions.of("127.0.0.1:" + ENSEMBLE.portOf(leader)))) {
            Answers.await(() -> atLeader.read("test/4"));
            try {
                for (int follower : followers) {
                    ENSEMBLE.server(follower).freeze();
                }

                assertThatThrownBy(() ->
                                atLeader.read("test/4").toCompletableFuture().join())
                        .hasCauseInstanceOf(StoreException.class);
            } finally {
                for (int follower : followers) {
                    ENSEMBLE.server(follower).thaw();
                }
            }
        }
    }
}
