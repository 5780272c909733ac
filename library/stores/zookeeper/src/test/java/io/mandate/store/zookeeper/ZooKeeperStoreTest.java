package io.mandate.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.fixtures.Ensemble;
import io.mandate.testkit.Answers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Mistakes of users and administrators, and what they are told. */
@Tag("integration")
@Timeout(120)
class ZooKeeperStoreTest {
    private static final int PACKET_BYTES_MAX = 100_000;

    @AutoClose
    private static final Ensemble SERVER =
            Ensemble.start(1, List.of(), List.of("-Djute.maxbuffer=" + PACKET_BYTES_MAX));

    private static final ZooKeeperOptions OPTIONS = ZooKeeperOptions.of(SERVER.addresses());

    private static <A> A get(CompletionStage<A> answer) {
        return answer.toCompletableFuture().join();
    }

    private static AbstractThrowableAssert<?, ?> assertFailure(CompletionStage<?> answer) {
        return assertThatThrownBy(() -> get(answer)).cause().isInstanceOf(StoreException.class);
    }

    /** What an administrator does with zkCli.sh. */
    private static ZooKeeper administrator() throws Exception {
        CompletableFuture<Void> connected = new CompletableFuture<>();
        ZooKeeper client = new ZooKeeper(SERVER.addresses(), 60_000, event -> connected.complete(null));
        connected.join();
        return client;
    }

    private static void create(ZooKeeper client, String path, String content) throws Exception {
        client.create(
                path, content.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @Test
    @Tag("servers")
    void aStoreOpensWithoutAServerAndOutlivesRestarts() throws Exception {
        SERVER.server(0).kill();
        try (LeaseStore store = ZooKeeperStore.connect(OPTIONS)) {
            assertFailure(store.read("k"))
                    .hasMessageContainingAll(SERVER.addresses(), "has accepted a connection within 1000 ms");
            SERVER.restart(0);
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));
            SERVER.server(0).kill();
            SERVER.restart(0);
            assertThat(Answers.await(() -> store.read("k"))).isPresent();
        }
    }

    @Test
    void aClosedStoreSaysSo() {
        LeaseStore store = ZooKeeperStore.connect(OPTIONS);
        store.close();
        assertFailure(store.read("k")).hasMessageContaining("closed");
    }

    /** The data version of the new znode is that of the old one. */
    @Test
    void aWriteIsNotAcknowledgedIfTheRecordWasDeletedAndCreatedAgain() throws Exception {
        ZooKeeperRecords records = new ZooKeeperRecords(OPTIONS);
        ZooKeeper administrator = administrator();
        try {
            String version =
                    get(records.compareAndSet("test/1", "", "of one", "")).orElseThrow();
            administrator.delete("/mandate/test/1", 0);
            assertThat(get(records.compareAndSet("test/1", version, "of none", "")))
                    .isEmpty();
            create(administrator, "/mandate/test/1", "of another");

            assertFailure(records.compareAndSet("test/1", version, "of one, again", ""))
                    .hasMessageContainingAll("/mandate/test/1", "was deleted and created again");
        } finally {
            administrator.close();
            records.close();
        }
    }

    @Test
    void foreignDataIsNamed() throws Exception {
        ZooKeeper administrator = administrator();
        create(administrator, "/foreign", "");
        create(administrator, "/foreign/probe", "");
        create(administrator, "/foreign/keys", "");
        try (LeaseStore store = ZooKeeperStore.connect(OPTIONS.withRoot("/foreign"))) {
            String record = get(store.compareAndSet("k", 0, "v", 0)).toString();
            String name = administrator.getChildren("/foreign/keys", false).get(0);
            administrator.setData("/foreign/keys/" + name, "hello".getBytes(StandardCharsets.UTF_8), 0);
            assertFailure(store.read("k")).hasMessageContainingAll("keys/" + name, "holds no keys");
            assertThat(record).isNotEmpty();
        } finally {
            administrator.close();
        }
    }

    @Test
    void aLongRecordThatTheServersRefuseIsToldWithTheirSetting() {
        ZooKeeperRecords records = new ZooKeeperRecords(OPTIONS);
        try {
            assertFailure(records.compareAndSet("test/2", "", "x".repeat(PACKET_BYTES_MAX), ""))
                    .hasMessageContainingAll("100000 bytes", "jute.maxbuffer");
            assertThat(Answers.await(() -> records.compareAndSet("test/2", "", "short", "")))
                    .isPresent();
        } finally {
            records.close();
        }
    }

    @Test
    void aPathOfAnotherUserIsToldWithTheRemedy() {
        ZooKeeperOptions secret = OPTIONS.withRoot("/secret");
        try (LeaseStore owner = ZooKeeperStore.connect(secret.withDigest("app:right"));
                LeaseStore other = ZooKeeperStore.connect(secret.withDigest("app:wrong"));
                LeaseStore nobody = ZooKeeperStore.connect(secret);
                LeaseStore again = ZooKeeperStore.connect(secret.withDigest("app:right"))) {
            get(owner.compareAndSet("k", 0, "v", 0));

            assertFailure(other.read("k")).hasMessageContainingAll("does not allow", "setAcl /secret ACL");
            assertFailure(nobody.read("k")).hasMessageContainingAll("does not allow", "the same credentials");
            assertThat(get(again.read("k"))).isPresent();
        }
    }

    @Test
    void aCreatorWithoutCredentialsIsTold() {
        try (LeaseStore store =
                ZooKeeperStore.connect(OPTIONS.withRoot("/nobody").withCreatorOnly())) {
            assertFailure(store.read("k")).hasMessageContainingAll("not authenticated", "credentials");
        }
    }
}
