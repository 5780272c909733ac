package io.mandate.store.zookeeper;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.fixtures.Ensemble;
import io.mandate.testkit.internal.tools.Answers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes of users and administrators, and what they are told. */
@Tag("integration")
@Timeout(120)
class ZooKeeperStoreTest {
    private static final int PACKET_BYTES_MAX = 100_000;

    @AutoClose
    private static final Ensemble SERVER = Ensemble.start(
            1, List.of(), List.of("-Djute.maxbuffer=" + PACKET_BYTES_MAX, "-Dzookeeper.enforceQuota=true"));

    private static final ZooKeeperOptions DEFAULTS = ZooKeeperOptions.of(SERVER.addresses());

    /** The first request also connects, which can take longer than the default timeout in a cold JVM. */
    private static final ZooKeeperOptions OPTIONS = DEFAULTS.withTimeout(Duration.ofSeconds(20));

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
        try (LeaseStore store = ZooKeeperStore.connect(DEFAULTS)) {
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
    void aQuotaThatIsUsedUpIsToldWithTheRemedy() throws Exception {
        ZooKeeper administrator = administrator();
        try (ZooKeeperRecords records = new ZooKeeperRecords(OPTIONS.withRoot("/quota"))) {
            create(administrator, "/quota", "");
            StatsTrack quota = new StatsTrack();
            quota.setByteHardLimit(10);
            create(administrator, Quotas.quotaPath("/quota"), "");
            create(administrator, Quotas.limitPath("/quota"), quota.toString());
            create(administrator, Quotas.statPath("/quota"), "count=1,bytes=0");

            assertFailure(records.compareAndSet("keys/1", "", "more than ten bytes", ""))
                    .hasMessageContainingAll("hard quota", "'setquota' on /quota");
        } finally {
            administrator.close();
        }
    }

    @Test
    void aWatchThatWasRefusedIsSetAgain() throws Exception {
        ZooKeeper administrator = administrator();
        try (ZooKeeperRecords records = new ZooKeeperRecords(OPTIONS.withRoot("/refused"))) {
            Answers.await(() -> records.compareAndSet("keys/1", "", "content", ""));
            List<ACL> unreadable = new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ADMIN, ZooDefs.Ids.ANYONE_ID_UNSAFE)));
            administrator.setACL("/refused/keys/1", unreadable, -1);
            AtomicInteger calls = new AtomicInteger();
            records.watch("keys/1", calls::incrementAndGet);
            // It is answered after the watch.
            assertFailure(records.read("keys/1"));

            administrator.setACL("/refused/keys/1", ZooDefs.Ids.OPEN_ACL_UNSAFE, -1);

            eventually("the watch has begun", calls::get, count -> count > 0);
        } finally {
            administrator.close();
        }
    }

    /** The steps of the guide. */
    @Test
    @Tag("servers")
    void aTermOutlivesItsPassword(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("digests"), "app:first\n");
        ZooKeeperOptions options = DEFAULTS.withRoot("/rotation");
        ZooKeeper administrator = administrator();
        ZooKeeperRecords records = new ZooKeeperRecords(options.withDigestFile(file));
        try (LeaseStore store = new EmulatedLeases(records);
                Election election = Election.on(store)
                        .name("billing")
                        .ttl(Duration.ofSeconds(6))
                        .join();
                Leadership leadership = election.lead().get()) {
            changeDigests(records, file, "app:first\napp:second\n");
            administrator.addAuthInfo("digest", "app:first".getBytes(StandardCharsets.UTF_8));
            Id second = new Id("digest", DigestAuthenticationProvider.generateDigest("app:second"));
            for (String path : ZKUtil.listSubTreeBFS(administrator, "/rotation")) {
                administrator.setACL(path, new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ALL, second))), -1);
            }
            changeDigests(records, file, "app:second\n");
            Instant unrenewed = Instant.now().plusSeconds(6);

            eventually(
                    "a renewal with the second password",
                    () -> leadership.term().deadline().isAfter(unrenewed));
            leadership.term().requireValid(Duration.ZERO);
            try (LeaseStore old = ZooKeeperStore.connect(options.withDigest("app:first"))) {
                assertFailure(old.read("k")).hasMessageContaining("does not allow");
            }
        } finally {
            administrator.close();
        }
    }

    private static void changeDigests(ZooKeeperRecords records, Path file, String lines) throws Exception {
        Callable<ZooKeeper> client =
                () -> Answers.await(() -> records.connection.ask(false, CompletableFuture::completedFuture));
        ZooKeeper before = client.call();
        Files.writeString(file, lines);
        eventually("another connection", client, present -> present != before);
    }

    @Test
    void aFileOfDigestsThatIsMissingIsNamedUntilItIsThere(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("digests");
        try (LeaseStore store =
                ZooKeeperStore.connect(DEFAULTS.withRoot("/late").withDigestFile(file))) {
            assertFailure(store.read("k")).hasMessageContainingAll(file + " cannot be read", "user:password");
            Files.writeString(file, "app:secret");

            assertThat(Answers.await(() -> store.read("k"))).isEmpty();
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
