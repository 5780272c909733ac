package io.mandate.store.zookeeper;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.Answers;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.cli.AclParser;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Records that are older than the password, on a server in this JVM. */
@Tag("integration")
@Timeout(120)
@SuppressWarnings("NullAway.Init") // before each test
class OpenRecordsTest {
    private static final String LOGIN = "app:secret";
    private static final Duration TTL = Duration.ofSeconds(4);

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.mandate.store.zookeeper.OpenRecords");
    private final BlockingQueue<String> verdicts = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            verdicts.add(event.getLevel() + " " + event.getFormattedMessage());
        }
    };

    private ZooKeeperServer server;
    private ServerCnxnFactory connections;
    private ZooKeeperOptions options;
    private ZooKeeper administrator;

    @BeforeEach
    void start(@TempDir File directory) throws Exception {
        server = new ZooKeeperServer(directory, directory, 2_000);
        connections = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        connections.startup(server);
        String address = "127.0.0.1:" + connections.getLocalPort();
        options = ZooKeeperOptions.of(address + "/app").withTimeout(Duration.ofSeconds(20));
        administrator = new ZooKeeper(address, 40_000, event -> {});
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.DEBUG);
    }

    @AfterEach
    void stop() throws Exception {
        logger.detachAppender(log);
        logger.setLevel(null);
        administrator.close();
        connections.shutdown();
        server.getZKDatabase().close();
    }

    private static Election join(LeaseStore store) {
        return Election.on(store).name("billing").ttl(TTL).join();
    }

    private void write(ZooKeeperOptions with, String name) throws InterruptedException {
        try (ZooKeeperRecords records = new ZooKeeperRecords(with)) {
            if (with.creatorOnly()) {
                verdicts.take();
            }
            Answers.await(() -> records.compareAndSet(name, "", "content", ""));
        }
    }

    private String verdict(ZooKeeperOptions with) throws InterruptedException {
        LeaseStore store = ZooKeeperStore.connect(with);
        try {
            return verdicts.take();
        } finally {
            store.close();
        }
    }

    /** As zkCli.sh does. */
    private void follow(String warning, String login) throws Exception {
        administrator.addAuthInfo("digest", login.getBytes(StandardCharsets.UTF_8));
        Matcher command = Pattern.compile("'setAcl -R (\\S+) (\\S+)'").matcher(warning);
        while (command.find()) {
            if (administrator.exists(command.group(1), false) == null) {
                continue;
            }
            for (String path : ZKUtil.listSubTreeBFS(administrator, command.group(1))) {
                administrator.setACL(path, AclParser.parse(command.group(2)), -1);
            }
        }
    }

    @Test
    @Tag("long")
    @SuppressWarnings("try") // The old instance leaves early.
    void aRollingDeploymentIsToldAndItsRemedyClosesTheRecordsUnderTheLeader() throws Exception {
        try (LeaseStore open = ZooKeeperStore.connect(options);
                Election old = join(open);
                Leadership first = old.lead().get();
                LeaseStore closed = ZooKeeperStore.connect(options.withDigest(LOGIN));
                Election updated = join(closed)) {
            CompletableFuture<Leadership> next = updated.lead();
            String warning = verdicts.take();
            assertThat(warning).contains("WARN records-open", "/app/mandate/keys", "anyone");
            awaitRenewal(first);
            long firstToken = first.term().token();
            first.close();
            old.close();

            try (Leadership second = next.get()) {
                follow(warning, LOGIN);

                awaitRenewal(second);
                assertThat(second.term().token()).isGreaterThan(firstToken);
            }
        }

        assertThat(verdict(options.withDigest(LOGIN))).startsWith("DEBUG records-closed");
        for (String directory : administrator.getChildren("/app/mandate", false)) {
            for (String path : ZKUtil.listSubTreeBFS(administrator, "/app/mandate/" + directory)) {
                assertThat(administrator.getACL(path, null))
                        .allMatch(acl -> acl.getId().getScheme().equals("digest"));
            }
        }
        assertThat(administrator.getACL("/app", null)).isEqualTo(ZooDefs.Ids.OPEN_ACL_UNSAFE);
    }

    private static void awaitRenewal(Leadership leadership) {
        Instant before = leadership.term().deadline().plus(TTL);
        eventually(
                "renewals for a whole TTL", () -> leadership.term().deadline().isAfter(before));
        leadership.term().requireValid(Duration.ZERO);
    }

    @Test
    void anOpenRecordInAClosedDirectoryIsNamed() throws Exception {
        write(options.withDigest(LOGIN), "lease/1");
        follow("", LOGIN);
        administrator.create("/app/mandate/lease/2", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);

        assertThat(verdict(options.withDigest(LOGIN)))
                .contains("/app/mandate/lease/2")
                .doesNotContain("lease/1");
    }

    @Test
    void anAclThatThisClientCannotChangeIsToldAndStays() throws Exception {
        write(options, "keys/1");
        follow("'setAcl -R /app/mandate world:anyone:crw'", "admin:other");

        String warning = verdict(options.withDigest(LOGIN));

        assertThat(warning).contains("/app/mandate/keys/1", "the right a", "superuser");
        assertThatThrownBy(() -> follow(warning, LOGIN)).isInstanceOf(KeeperException.NoAuthException.class);
        write(options.withDigest(LOGIN), "keys/2");
    }

    @Test
    void readersAndOtherUsersThatAnAdministratorHasAllowedAreNoCause() throws Exception {
        write(options, "keys/1");
        follow("", "admin:other");
        follow("'setAcl -R /app/mandate/keys world:anyone:r,auth::cdrwa'", LOGIN);

        assertThat(verdict(options.withDigest(LOGIN))).startsWith("DEBUG records-closed");
    }

    @Test
    void aPasswordThatWasGivenUpIsToldWhileRecordsAllowIt(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("digests"), "app:first\n" + LOGIN);
        write(options.withDigestFile(file), "keys/1");
        LeaseStore store = ZooKeeperStore.connect(options.withDigestFile(file));
        try {
            assertThat(verdicts.take()).startsWith("DEBUG records-closed");

            Files.writeString(file, LOGIN);

            String warning = verdicts.take();
            assertThat(warning).contains("another password of app", "/app/mandate/keys/1");
            follow(warning, LOGIN);
        } finally {
            store.close();
        }
        assertThat(verdict(options.withDigest(LOGIN))).startsWith("DEBUG records-closed");
    }
}
