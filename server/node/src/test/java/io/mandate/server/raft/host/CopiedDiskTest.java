package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.FreePorts;
import io.mandate.server.LoggedLines;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.membership.PeerDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two processes have the disk of member 3, and start in either order. */
@Tag("slow")
class CopiedDiskTest {
    private static final long COPY = 30;

    @TempDir
    Path directory;

    private TestCluster cluster;

    @BeforeEach
    void copyTheDiskOfAStoppedMember() throws IOException {
        cluster = new TestCluster(directory, 3, 200).startAll();
        cluster.put(0, "k", "copied");
        cluster.stop(3);
        DirectoryImage.of(directory.resolve("member-3")).writeTo(Files.createDirectory(directory.resolve("copy")));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** @param tellsItsAddress otherwise it has the settings of the member, as a cloned machine has */
    private ReplicaOptions copy(boolean tellsItsAddress) throws IOException {
        ReplicaOptions real = cluster.options(3, false);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.one());
        Map<Long, InetSocketAddress> peers = new HashMap<>(real.peers());
        if (tellsItsAddress) {
            peers.put(3L, address);
        }
        return new ReplicaOptions(
                real.node(),
                real.clusterId(),
                3,
                peers,
                address,
                directory.resolve("copy"),
                false,
                real.settings(),
                "http",
                null);
    }

    private void assertServes(long process) {
        String value = UUID.randomUUID().toString();
        cluster.put(0, "k", value);
        eventually(
                "process " + process + " to read",
                () -> cluster.get(process)
                        .readBarrier()
                        .handle((done, failure) -> failure == null)
                        .join());
        assertThat(TestCluster.readWhileLeadersMove(cluster.get(process), "k")).isEqualTo(value);
    }

    private void startMember() {
        awaitConnectionsOf(cluster.start(3, false));
        assertServes(3);
    }

    private void assertCopyEnds() {
        assertThat(TestCluster.get(cluster.host(COPY).failure()))
                .contains("a second process", "--force-new-cluster", "member update 3 http://")
                .doesNotContain("empty");
        cluster.stop(COPY);
    }

    private static void awaitConnectionsOf(RaftHost host) {
        for (long member : List.of(1L, 2L)) {
            eventually(
                    "a connection to " + member,
                    () -> host.reportOf(member)
                            .handle((report, failure) -> failure == null)
                            .join());
        }
    }

    @ParameterizedTest(name = "the member has moved without an update: {0}")
    @ValueSource(booleans = {false, true})
    void aCopyThatCameFirstGivesWayToTheMember(boolean hasMoved) throws IOException {
        if (hasMoved) {
            cluster.prepare(3);
            startMember();
            cluster.stop(3);
        }
        cluster.start(COPY, copy(true));
        assertServes(COPY);
        for (long peer : List.of(1L, 2L)) {
            awaitConnectionsOf(cluster.host(COPY));
            cluster.stop(peer);
            cluster.start(peer, false);
            assertServes(peer);
        }
        awaitConnectionsOf(cluster.host(COPY));

        cluster.start(3, false);
        assertCopyEnds();
        assertServes(3);
    }

    @Test
    void aCopyWithTheMembersOwnUrlGivesWayToo() throws IOException {
        awaitConnectionsOf(cluster.start(COPY, copy(false)));
        startMember();
    }

    @Test
    void aKnownCopyStaysOutWhileTheMemberIsDownAndLetsItMove() throws IOException {
        startMember();
        cluster.start(COPY, copy(true));
        assertCopyEnds();
        cluster.stop(3);

        awaitConnectionsOf(cluster.start(COPY, copy(true)));
        assertThatThrownBy(() -> TestCluster.put(cluster.get(COPY), "k", "from the copy"))
                .hasCauseInstanceOf(ReplicationException.class);

        cluster.prepare(3);
        startMember();
    }

    @Test
    void anUpdateOfThePeerUrlMakesTheCopyTheMember() throws IOException {
        startMember();
        ReplicaOptions copy = copy(true);
        cluster.start(COPY, copy);
        assertCopyEnds();
        cluster.stop(3);

        cluster.put(0, "k", "with a leader");
        TestCluster.get(cluster.host(TestCluster.id(cluster.leader()))
                .members()
                .change(MemberRequest.update(3, copy.peerUrl(copy.ownAddress()))));
        cluster.start(COPY, copy);
        assertServes(COPY);
        cluster.host(COPY).caughtUp();
        cluster.stop(COPY);
        assertThat(directory.resolve("copy/copy-of-member")).doesNotExist();
    }

    @Test
    void aMemberThatHasMovedWithoutAnUpdateWarnsWithItsNewUrl() {
        try (LoggedLines logged = LoggedLines.of(PeerDirectory.class)) {
            String url = cluster.prepare(3);
            startMember();
            assertThat(logged.await("WARN peer-url-differs", 1).get(0)).contains("own=" + url);
        }
    }
}
