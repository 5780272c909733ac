package io.mandate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.RaftSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A failed start releases everything: the same JVM can start a node with the same directory and ports as soon as the
 * cause is removed.
 */
@Tag("integration")
@Timeout(120)
class NodeStartTest {
    private static final int WAIT_SECONDS_MAX = 30;

    @TempDir
    Path directory;

    private int clientPort;
    private int peerPort;

    /** Loads classes, and starts the threads that Netty shares in the JVM, which a start does not release. */
    @BeforeAll
    static void warmUp(@TempDir Path elsewhere) throws Exception {
        startAndStop(options(elsewhere.resolve("warm"), FreePorts.one(), FreePorts.one())
                .build());
    }

    @BeforeEach
    void choosePorts() throws IOException {
        clientPort = FreePorts.one();
        peerPort = FreePorts.one();
    }

    private static ServerSocket occupy(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

    private static URI url(int port) {
        return URI.create("http://127.0.0.1:" + port);
    }

    private static NodeOptions.Builder options(Path directory, int clientPort, int peerPort) {
        return NodeOptions.builder("only", directory)
                .listenClientUrls(List.of(url(clientPort)))
                .listenPeerUrl(url(peerPort));
    }

    private NodeOptions.Builder options() {
        return options(directory.resolve("data"), clientPort, peerPort);
    }

    private static void startAndStop(NodeOptions options) throws Exception {
        try (Node node = Node.start(options)) {
            node.ready().get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    private static void assertStartFails(
            NodeOptions options, Class<? extends Exception> expected, String... messageParts) {
        Footprint before = Footprint.now();
        assertThatThrownBy(() -> Node.start(options)).isInstanceOf(expected).hasMessageContainingAll(messageParts);
        before.awaitReleased();
    }

    @Test
    void aClientPortInUseIsNamedAndEverythingIsReleased() throws Exception {
        NodeOptions options = options().build();
        try (ServerSocket other = occupy(clientPort)) {
            assertStartFails(options, IOException.class, "clients", Integer.toString(other.getLocalPort()));
        }
        startAndStop(options);
    }

    @Test
    void theOtherClientAddressesAreReleasedIfOneIsInUse() throws Exception {
        int second = FreePorts.one();
        NodeOptions options = options()
                .listenClientUrls(List.of(url(clientPort), url(second)))
                .build();
        try (ServerSocket other = occupy(second)) {
            assertStartFails(options, IOException.class, Integer.toString(other.getLocalPort()));
            occupy(clientPort).close();
        }
        startAndStop(options);
    }

    @Test
    void aPeerPortInUseIsNamedAndEverythingIsReleased() throws Exception {
        NodeOptions options = options().build();
        try (ServerSocket other = occupy(peerPort)) {
            assertStartFails(options, IOException.class, "peers", Integer.toString(other.getLocalPort()));
        }
        startAndStop(options);
    }

    @Test
    void aDirectoryInUseIsRefusedAndItsOwnerIsNotAffected() throws Exception {
        int otherClientPort = FreePorts.one(); // may reserve a block of ports, by a socket that stays
        Footprint before = Footprint.now(); // the owner starts threads as it goes
        try (Node owner = Node.start(options().build())) {
            owner.ready().get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            NodeOptions second = options(directory.resolve("data"), otherClientPort, peerPort)
                    .build();
            assertThatThrownBy(() -> Node.start(second))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContainingAll("in use", "--data-dir");
            assertThat(owner.failure()).isNotDone();
        }
        before.awaitReleased();
        startAndStop(options().build());
    }

    @Test
    void aFileInThePathOfTheDataDirectoryIsNamed() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));
        NodeOptions itself = options(file, clientPort, peerPort).build();
        NodeOptions within = options(file.resolve("data"), clientPort, peerPort).build();
        for (NodeOptions options : List.of(itself, within)) {
            String beginning = "cannot use data directory " + options.dataDirectory() + ": " + file;
            assertStartFails(options, IOException.class, beginning + " is a file, not a directory. ", "--data-dir");
        }
        Files.delete(file);
        startAndStop(within);
    }

    @Test
    void aNewDefaultDirectoryBesideThatOfTheSameMemberIsLogged() throws Exception {
        startAndStop(
                options(directory.resolve("old.mandate"), clientPort, peerPort).build());
        try (LoggedLines logged = LoggedLines.of(Class.forName("io.mandate.server.raft.identity.MistakenDirectory"))) {
            startAndStop(options(directory.resolve("new.mandate"), clientPort, peerPort)
                    .build());
            assertThat(logged.all()).singleElement().asString().contains("data-dir-left-behind", "old.mandate");
        }
    }

    @Test
    void theClusterTokenMayChange() throws Exception {
        startAndStop(options().build());
        NodeOptions changed = options().clusterToken("another").build();
        try (Node node = Node.start(changed)) {
            node.ready().join();
            Eventually.eventually(
                    "the token to be stored",
                    () -> InitialCluster.storedToken(changed.dataDirectory(), changed.name())
                            .equals(Optional.of("another")));
        }
        startAndStop(options().build());
    }

    @Test
    void anotherClustersDirectoryIsRefusedAndEverythingIsReleased() throws Exception {
        NodeOptions alone = options().build();
        startAndStop(alone);
        Map<String, URI> members =
                Map.of(alone.name(), alone.listenPeerUrl(), "other", URI.create("http://127.0.0.1:" + FreePorts.one()));
        assertStartFails(
                options().clusterToken("another").initialCluster(members).build(),
                IdentityException.class,
                "belongs to another");
        startAndStop(alone);
    }

    @Test
    void aDamagedIdentityIsRefusedAndEverythingIsReleased() throws Exception {
        startAndStop(options().build());
        Path identity = directory.resolve("data/identity");
        byte[] whole = Files.readAllBytes(identity);
        byte[] damaged = whole.clone();
        damaged[3] ^= 1;
        Files.write(identity, damaged);
        assertStartFails(options().build(), DamagedFileException.class, identity.toString(), "damaged");
        Files.write(identity, whole);
        Path members = directory.resolve("data/members");
        byte[] known = Files.readAllBytes(members);
        Files.writeString(members, "nonsense");
        assertStartFails(options().build(), DamagedFileException.class, "members", "damaged");
        Files.write(members, known);
        startAndStop(options().build());
    }

    @Test
    void aDamagedLogIsRefusedAndEverythingIsReleased() throws Exception {
        startAndStop(options().build());
        Path log = directory.resolve("data/log/0000000000000001.log");
        byte[] whole = Files.readAllBytes(log);
        byte[] damaged = whole.clone();
        damaged[20] ^= 1;
        Files.write(log, damaged);
        assertStartFails(options().build(), DamagedLogException.class, log.toString());
        Files.write(log, whole);
        startAndStop(options().build());
    }

    @Test
    void aGroupThatFailsToStartStopsTheOthers() throws Exception {
        NodeOptions options = options().raft(RaftSettings.ofGroups(4)).build();
        startAndStop(options);
        Path snapshot = directory.resolve("data/snapshots/2/0000000000000001");
        for (byte[] damaged : List.of(new byte[0], new byte[100], new byte[] {-1, 2, 3, 4, 5, 6, 7, 8, 9})) {
            Files.write(snapshot, damaged);
            assertStartFails(options, DamagedLogException.class, snapshot.toString());
        }
        Files.delete(snapshot);
        startAndStop(options);
    }

    @Test
    void closingTwiceDoesNotAffectALaterNode() throws Exception {
        Node first = Node.start(options().build());
        first.ready().get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        first.close();
        try (Node second = Node.start(options().build())) {
            first.close();
            second.ready().get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            assertThat(second.failure()).isNotDone();
        }
        startAndStop(options().build());
    }

    @Test
    void aNodeThatIsClosedBeforeItServesReleasesEverything() throws Exception {
        NodeOptions oneOfTwo = options()
                .initialCluster(Map.of("only", url(peerPort), "absent", url(FreePorts.one())))
                .build();
        Footprint before = Footprint.now();
        Node.start(oneOfTwo).close();
        before.awaitReleased();
    }

    @Test
    void aNodeThatHasFailedReleasesEverythingWithoutBeingClosed() throws Exception {
        Footprint before = Footprint.now();
        try (Node node = Node.start(options().build())) {
            node.ready().get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            node.failure.complete("the lease keeper has failed");
            before.awaitReleased();
        }
    }
}
