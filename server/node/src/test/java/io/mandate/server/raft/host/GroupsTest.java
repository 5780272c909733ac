package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.get;
import static io.mandate.server.raft.host.TestCluster.put;
import static io.mandate.server.raft.host.TestCluster.read;
import static io.mandate.server.raft.host.TestCluster.readWhileLeadersMove;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.files.DurableProperties;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.identity.Identity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several Raft groups on the nodes of one cluster. */
@Tag("integration")
class GroupsTest {
    private static final int GROUPS = 4;

    @TempDir
    Path directory;

    private TestCluster cluster(int groups) {
        return new TestCluster(directory, 3, groups, 1_000_000, 500);
    }

    @Test
    void eachGroupHasItsOwnDataAndRevisions() {
        try (TestCluster cluster = cluster(GROUPS).startAll()) {
            awaitPreferredLeaders(cluster);
            for (int group = 0; group < GROUPS; group++) {
                for (int write = 0; write <= group; write++) {
                    put(cluster.follower(group), "k", group + "." + write);
                }
            }
            for (int group = 0; group < GROUPS; group++) {
                for (RaftReplica replica : cluster.all(group)) {
                    assertThat(read(replica, "k")).isEqualTo(group + "." + group);
                    assertThat(replica.keyspace().revision()).isEqualTo(2 + group);
                }
            }
        }
    }

    @Test
    void noGroupLosesAcknowledgedWritesWhenANodeStopsAndWhenAllRestart() {
        try (TestCluster cluster = cluster(GROUPS).startAll()) {
            awaitPreferredLeaders(cluster);
            List<CompletableFuture<Outcome>> writes = new ArrayList<>();
            for (int write = 0; write < 200; write++) {
                writes.add(cluster.leader(write % GROUPS)
                        .propose(Request.of(TxnOperation.Put.of(Bytes.utf8("k" + write), Bytes.utf8("v")))));
            }
            writes.forEach(TestCluster::get);
            cluster.stop(1);
            for (int group = 0; group < GROUPS; group++) {
                assertThat(cluster.put(group, "after", "1")).isInstanceOf(Outcome.Written.class);
            }
            cluster.stop(2);
            cluster.stop(3);
            cluster.startAll();
            for (int write = 0; write < 200; write++) {
                assertThat(readWhileLeadersMove(cluster.leader(write % GROUPS), "k" + write))
                        .isEqualTo("v");
            }
            for (int group = 0; group < GROUPS; group++) {
                assertThat(readWhileLeadersMove(cluster.get(1, group), "after")).isEqualTo("1");
            }
        }
    }

    @Test
    void eachGroupHasItsOwnLeader() {
        try (TestCluster cluster = cluster(2).startAll()) {
            cluster.leader(0);
            RaftReplica target = cluster.follower(1);
            get(cluster.leader(1).moveLeader(TestCluster.id(target)));
            eventually("the move", () -> target.status().isLeader());
            RaftReplica other = cluster.follower(0);
            get(cluster.leader(0).moveLeader(TestCluster.id(other)));
            eventually("the other move", () -> other.status().isLeader());
            assertThat(target.status().isLeader()).isTrue();
        }
    }

    /** Waits until every group is led by its preferred leader. */
    private static void awaitPreferredLeaders(TestCluster cluster) {
        List<Long> byAddress = cluster.membersByAddress();
        eventually("preferred leaders", () -> {
            for (int group = 0;
                    group < cluster.host(byAddress.get(0)).replicas().size();
                    group++) {
                if (!cluster.get(byAddress.get(group % byAddress.size()), group)
                        .status()
                        .isLeader()) {
                    return false;
                }
            }
            return true;
        });
    }

    @Test
    @Tag("slow")
    void aRestartedNodeRegainsItsGroupsAndTheWritesItMissed() {
        try (TestCluster cluster = cluster(GROUPS).startAll()) {
            long first = cluster.membersByAddress().get(0);
            cluster.stop(first);
            for (int group = 0; group < GROUPS; group++) {
                cluster.put(group, "without", "it");
            }
            cluster.start(first, false);
            awaitPreferredLeaders(cluster);
            assertThat(read(cluster.get(first, 0), "without")).isEqualTo("it");
        }
    }

    @Test
    @Tag("slow")
    void leadersAreBalancedAndAStoppingNodeTransfersItsGroupsToAllOthers() {
        try (TestCluster cluster = cluster(6).startAll()) {
            awaitPreferredLeaders(cluster);
            List<Long> byAddress = cluster.membersByAddress();
            cluster.host(byAddress.get(0)).handOver();
            for (int group = 0; group < 6; group++) {
                RaftReplica leaving = cluster.get(byAddress.get(0), group);
                eventually(
                        "another leader",
                        () -> !leaving.status().isLeader() && leaving.status().hasLeader());
            }
            assertThat(cluster.leader(0)).isSameAs(cluster.get(byAddress.get(1), 0));
            assertThat(cluster.leader(3)).isSameAs(cluster.get(byAddress.get(1), 3));
        }
    }

    @Test
    void aMemberWithALostDiskGetsAnotherIdInAllGroups() {
        try (TestCluster cluster = cluster(2).startAll()) {
            cluster.put(0, "a", "0");
            cluster.put(1, "a", "1");
            cluster.stop(3);
            cluster.wipe(3);
            cluster.start(3, true);
            for (int group = 0; group < 2; group++) {
                cluster.awaitVoter(3, group);
            }
            cluster.stop(1);
            for (int group = 0; group < 2; group++) {
                cluster.put(group, "b", "2");
                assertThat(readWhileLeadersMove(cluster.get(3, group), "a")).isEqualTo(String.valueOf(group));
            }
        }
    }

    @Test
    void aNumberOfGroupsOtherThanTheDisksIsRefusedWithBothNumbers() {
        try (TestCluster cluster = cluster(2)) {
            Identity identity = Identity.open(cluster.options(1, false));
            identity.initialize();
            identity.close();
        }
        try (TestCluster cluster = cluster(3)) {
            assertThatThrownBy(() -> cluster.start(1, false))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("--groups 2")
                    .hasMessageContaining("--groups 3");
        }
    }

    @Test
    void aDirectoryWithoutItsLogIsRefused() {
        try (TestCluster cluster = cluster(1)) {
            Identity identity = Identity.open(cluster.options(1, false));
            identity.initialize();
            identity.close();
            assertThatThrownBy(() -> cluster.start(1, false))
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageContaining("member-1/log does not exist")
                    .hasMessageContaining("--initial-cluster-state existing");
        }
    }

    @Test
    void aDirectoryOfAnotherFormatIsRefused() {
        try (TestCluster cluster = cluster(1)) {
            Identity identity = Identity.open(cluster.options(1, false));
            identity.initialize();
            identity.close();
            Path file = directory.resolve("member-1").resolve("identity");
            Map<String, String> older = new TreeMap<>(DurableProperties.read(file));
            older.put("format", "2");
            DurableProperties.write(file, older);
            assertThatThrownBy(() -> cluster.start(1, false))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("has format 2, this version writes 7");
        }
    }

    @Test
    void aMemberWithAnotherNumberOfGroupsIsRefusedByTheOthers() {
        try (TestCluster cluster = cluster(2).startAll()) {
            cluster.leader(0);
            cluster.stop(3);
            cluster.wipe(3);
            ReplicaOptions four = cluster.options(3, "elsewhere", false, 4);
            assertThatThrownBy(() -> cluster.start(3, four))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("--groups 4")
                    .hasMessageContaining("--groups 2");
            assertThat(directory.resolve("elsewhere").resolve("identity")).doesNotExist();
        }
    }
}
