package io.mandate.server.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.LoggedLines;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.identity.StartChecks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member's directory is started with other flags than those with which it has served. */
@Tag("integration")
class RenamedNodeTest {
    @TempDir
    Path directory;

    @Test
    void aDirectoryOfTheEarlierClusterDoesNotStartBesideTheLaterOne() {
        try (TestCluster cluster = new TestCluster(directory, 3, 200).startAll()) {
            cluster.put(0, "k", "earlier");
            List.of(1L, 2L, 3L).forEach(cluster::stop);
            cluster.start(3, ofLaterCluster(cluster.options(3, "empty", false, 1)));

            assertThatThrownBy(() -> cluster.start(1, ofLaterCluster(cluster.options(1, false))))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("belongs to another cluster than the directory");

            // The message's remedy leads to the data.
            cluster.stop(3);
            List.of(1L, 2L, 3L).forEach(id -> cluster.start(id, ofLaterCluster(cluster.options(id, false))));
            cluster.put(0, "other", "later");
            assertThat(TestCluster.readWhileLeadersMove(cluster.get(1), "k")).isEqualTo("earlier");
        }
    }

    @ParameterizedTest
    @CsvSource({"member-3, false", "member-3, true", "test, false", "test, true"})
    void flagsThatNameNoOtherMemberServeOnlyAtTheMembersAddress(String name, boolean joinExisting) throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3, 200).startAll()) {
            cluster.put(0, "k", "real");
            cluster.stop(3);
            ReplicaOptions member = cluster.options(3, false);
            InetSocketAddress own = member.listenAddress();

            try (ServerSocket elsewhere = new ServerSocket(0, 1, own.getAddress());
                    LoggedLines lines = LoggedLines.of(StartChecks.class)) {
                InetSocketAddress announced = (InetSocketAddress) elsewhere.getLocalSocketAddress();
                InetSocketAddress listen = new InetSocketAddress(own.getAddress(), 0);
                cluster.start(3, alone(member, name, joinExisting, announced, listen));
                lines.await("WARN node-may-be-copy", 1);

                // The members try each URL that they know within half a second.
                elsewhere.setSoTimeout(2_000);
                assertThatThrownBy(elsewhere::accept).isInstanceOf(SocketTimeoutException.class);
                cluster.stop(3);
            }

            // The member itself may be reached through address translation.
            cluster.start(
                    3, alone(member, name, joinExisting, InetSocketAddress.createUnresolved("localhost", 1), own));
            assertThat(TestCluster.readWhileLeadersMove(cluster.get(3), "k")).isEqualTo("real");
        }
    }

    @Test
    void theMembersForgetTheUrlOfACopyWhoseFlagsWereCorrected() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3, 200).startAll()) {
            cluster.put(0, "k", "real");
            cluster.stop(3);
            ReplicaOptions member = cluster.options(3, false);
            cluster.prepare(3);
            InetSocketAddress elsewhere = cluster.options(3, false).listenAddress();
            cluster.start(3, false);
            assertThat(TestCluster.readWhileLeadersMove(cluster.get(3), "k")).isEqualTo("real");
            cluster.stop(3);

            cluster.start(3, alone(member, "test", false, elsewhere, elsewhere));

            // The members seek it at its listed URL only if they have no connection to it.
            try (ServerSocket listed = new ServerSocket(member.listenAddress().getPort(), 1, elsewhere.getAddress())) {
                listed.setSoTimeout(20_000);
                for (int attempt = 0; attempt < 6; attempt++) {
                    listed.accept().close();
                }
            }
            assertThat(cluster.get(3).status().hasLeader()).isFalse();
        }
    }

    private static ReplicaOptions alone(
            ReplicaOptions member, String name, boolean joinExisting, InetSocketAddress url, InetSocketAddress listen) {
        return new ReplicaOptions(
                name,
                5,
                6,
                Map.of(6L, url),
                listen,
                member.dataDirectory(),
                joinExisting,
                member.settings(),
                "http",
                null);
    }

    private static ReplicaOptions ofLaterCluster(ReplicaOptions earlier) {
        return new ReplicaOptions(
                earlier.node() + " of later",
                earlier.clusterId() + 1,
                earlier.memberId(),
                earlier.peers(),
                earlier.listenAddress(),
                earlier.dataDirectory(),
                false,
                earlier.settings(),
                "http",
                null);
    }
}
