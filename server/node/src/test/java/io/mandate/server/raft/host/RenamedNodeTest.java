package io.mandate.server.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster has stopped, and a later one with another token uses the same addresses. */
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
    @ValueSource(booleans = {false, true})
    void aCopyWhoseFlagsDescribeAStoreOfItsOwnDoesNotJoinTheCluster(boolean joinExisting) {
        try (TestCluster cluster = new TestCluster(directory, 3, 200).startAll()) {
            cluster.put(0, "k", "real");
            cluster.stop(3);
            ReplicaOptions member = cluster.options(3, false);
            InetSocketAddress elsewhere =
                    new InetSocketAddress(member.listenAddress().getAddress(), 0);
            ReplicaOptions test = new ReplicaOptions(
                    "test of cluster test",
                    5,
                    6,
                    Map.of(6L, InetSocketAddress.createUnresolved("localhost", 1)),
                    elsewhere,
                    member.dataDirectory(),
                    joinExisting,
                    member.settings(),
                    "http",
                    null);

            assertThatThrownBy(() -> cluster.start(3, test))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("describe a store of one node");

            cluster.start(3, false);
            assertThat(TestCluster.readWhileLeadersMove(cluster.get(3), "k")).isEqualTo("real");
        }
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
