package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.get;
import static io.mandate.server.raft.host.TestCluster.readWhileLeadersMove;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Request;
import io.mandate.server.FreePorts;
import io.mandate.server.LoggedLines;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.leader.NoLeaderWarning;
import io.mandate.server.raft.membership.ChangeCoordinator;
import io.mandate.server.raft.membership.GroupReconciler;
import io.mandate.server.raft.membership.PeerDirectory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that come and go while the cluster runs, with two groups. */
@Tag("integration")
@Timeout(120)
class MembershipTest {
    private static final int GROUPS = 2;

    @TempDir
    Path directory;

    private TestCluster cluster() {
        TestCluster cluster = new TestCluster(directory, 3, GROUPS, 1_000_000, 1_000).startAll();
        List.of(1L, 2L, 3L).forEach(id -> publish(cluster, id));
        return cluster;
    }

    /** A node does this when it serves: the member has started. */
    private static void publish(TestCluster cluster, long id) {
        RaftReplica replica = cluster.get(id);
        Member member = new Member(TestCluster.id(replica), "n" + id, List.of(), List.of());
        get(replica.propose(Request.of(new Command.PublishMember(member))));
    }

    private static Members change(TestCluster cluster, long at, MemberRequest request) {
        return get(cluster.host(at).members().change(request));
    }

    private static void awaitVoters(TestCluster cluster, int count) {
        for (int group = 0; group < GROUPS; group++) {
            int number = group;
            eventually(
                    count + " voters in group " + group,
                    () -> cluster.leader(number).appliedConfiguration().voters().size() == count);
        }
    }

    @Test
    void aMemberIsAddedThroughAnyNodeAndHasAllGroupsWhenItVotes() {
        try (TestCluster cluster = cluster()) {
            cluster.put(0, "a", "0");
            cluster.put(1, "a", "1");
            MemberRequest added = MemberRequest.add(cluster.prepare(4), false);
            long follower = TestCluster.id(cluster.follower());
            assertThat(change(cluster, follower, added).list()).hasSize(4);

            cluster.start(4, true);
            awaitVoters(cluster, 4);
            assertThat(TestCluster.id(cluster.get(4))).isEqualTo(added.id());
            for (int group = 0; group < GROUPS; group++) {
                assertThat(readWhileLeadersMove(cluster.get(4, group), "a")).isEqualTo(String.valueOf(group));
            }
        }
    }

    /** It never counts, so it cannot take the majority from those that run. */
    @Test
    void aMemberThatNeverStartsHarmsNothing() {
        try (TestCluster cluster = cluster()) {
            MemberRequest added = MemberRequest.add(cluster.prepare(4), false);
            change(cluster, 1, added);
            cluster.stop(TestCluster.id(cluster.leader()));
            cluster.put(0, "a", "1");
            long left = TestCluster.id(cluster.leader());
            assertThat(change(cluster, left, MemberRequest.remove(added.id())).list())
                    .hasSize(3);
        }
    }

    @Test
    void aRemovedMemberIsToldSoEvenIfItReturnsWithItsDisk() {
        try (TestCluster cluster = cluster()) {
            long removed = TestCluster.id(cluster.leader());
            long other = TestCluster.id(cluster.follower());
            change(cluster, other, MemberRequest.remove(removed));
            assertThat(get(cluster.host(removed).removal())).contains("was removed from the cluster");
            cluster.stop(removed);
            awaitVoters(cluster, 2);

            cluster.start(removed, false);
            assertThat(get(cluster.host(removed).removal())).contains("was removed from the cluster");
            cluster.stop(removed);
            cluster.wipe(removed);
            assertThatThrownBy(() -> cluster.start(removed, true))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("member add");
        }
    }

    @Test
    void aNodeFindsItsMembersAfterARestartWhateverItIsToldToBeginWith() {
        try (TestCluster cluster = cluster()) {
            change(cluster, 1, MemberRequest.add(cluster.prepare(4), false));
            cluster.start(4, true);
            awaitVoters(cluster, 4);
            publish(cluster, 4);
            change(cluster, 1, MemberRequest.remove(1));
            awaitVoters(cluster, 3);
            cluster.put(1, "a", "1");
            for (long id : List.of(1L, 2L, 3L, 4L)) {
                cluster.stop(id);
            }
            for (long id : List.of(2L, 3L, 4L)) {
                ReplicaOptions options = cluster.options(id, false);
                cluster.start(id, options.in(99, id, Map.of(id, options.ownAddress())));
            }
            for (int group = 0; group < GROUPS; group++) {
                cluster.put(group, "b", "2");
            }
            assertThat(readWhileLeadersMove(cluster.get(4, 1), "a")).isEqualTo("1");
        }
    }

    @Test
    void aMemberIsFoundAtItsNewUrl() {
        try (TestCluster cluster = cluster()) {
            long moved = TestCluster.id(cluster.follower());
            String url = cluster.prepare(moved);
            Members members = change(cluster, moved, MemberRequest.update(moved, url));
            assertThat(members.find(moved))
                    .get()
                    .extracting(ClusterMember::peerUrl)
                    .isEqualTo(url);
            cluster.stop(moved);
            cluster.start(moved, false);
            cluster.stop(moved == 1 ? 2 : 1);
            cluster.put(0, "a", "1");
            assertThat(readWhileLeadersMove(cluster.get(moved), "a")).isEqualTo("1");
        }
    }

    @Test
    void aNodeWarnsThatItIsNotAtTheUrlThatWasDecided() {
        try (LoggedLines logged = LoggedLines.of(PeerDirectory.class, ChangeCoordinator.class, GroupReconciler.class);
                TestCluster cluster = cluster()) {
            String url = cluster.prepare(4);
            change(cluster, 1, MemberRequest.update(2, url));
            logged.await("WARN peer-url-differs decided=" + url, 1);
            assertThat(logged.all()).filteredOn(line -> line.startsWith("WARN")).hasSize(1);
        }
    }

    /** Its applied members are those of its last snapshot then. */
    @Test
    void aRestartedNodeWithoutALeaderCountsTheVotersOfItsLog() {
        try (LoggedLines logged = LoggedLines.of(NoLeaderWarning.class);
                TestCluster cluster = cluster()) {
            get(cluster.host(1).members().inForce(3, change(cluster, 1, MemberRequest.remove(3))));
            List.of(1L, 2L, 3L).forEach(cluster::stop);
            RaftHost alone = cluster.start(1, false);
            alone.loop().execute(() -> {
                RaftGroup group = alone.group(0);
                group.warnIfLeaderless(System.nanoTime());
                group.warnIfLeaderless(System.nanoTime() + TimeUnit.SECONDS.toNanos(11));
            });
            assertThat(logged.await("WARN no-leader group=0", 1).get(0)).contains(" connected=1/2 ");
        }
    }

    @Test
    void aNodeDoesNotTakeThePlaceOfOneThatRuns() throws Exception {
        try (TestCluster cluster = cluster()) {
            long leader = TestCluster.id(cluster.leader());
            for (long id : List.of(leader, TestCluster.id(cluster.follower()))) {
                ReplicaOptions own = cluster.options(id, "elsewhere", true, GROUPS);
                ReplicaOptions copied = new ReplicaOptions(
                        "copy",
                        own.clusterId(),
                        id,
                        own.peers(),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.one()),
                        own.dataDirectory(),
                        true,
                        own.settings(),
                        "http",
                        null);
                assertThatThrownBy(() -> new RaftHost(copied))
                        .isInstanceOf(IdentityException.class)
                        .hasMessageContaining("is running: stop it first");
                assertThat(cluster.leader().members().contains(id)).isTrue();
            }
        }
    }

    @Test
    void aRefusalOfTheLeaderReachesTheNodeThatWasAsked() {
        try (TestCluster cluster = cluster()) {
            for (RaftReplica replica : List.of(cluster.leader(), cluster.follower())) {
                assertThatThrownBy(() -> change(cluster, TestCluster.id(replica), MemberRequest.remove(77)))
                        .satisfies(failed ->
                                assertThat(ReplicationException.kindOf(failed)).isEqualTo(Kind.MEMBER_NOT_FOUND));
            }
        }
    }

    /** Its connections stay open, as those of a host without power do. */
    @Test
    @Tag("slow")
    void aMemberThatStandsStillDoesNotCountForTheMajorityAfterARemoval() {
        try (TestCluster cluster = cluster()) {
            long leader = cluster.membersByAddress().get(0);
            eventually(
                    "the leader to be in its place",
                    () -> cluster.get(leader).status().isLeader());
            long silent = leader % 3 + 1;
            CompletableFuture<Void> resumed = cluster.pause(silent);
            try {
                assertThatThrownBy(() -> change(cluster, leader, MemberRequest.remove(silent % 3 + 1)))
                        .satisfies(failed ->
                                assertThat(ReplicationException.kindOf(failed)).isEqualTo(Kind.UNHEALTHY));
                assertThat(change(cluster, leader, MemberRequest.remove(silent)).list())
                        .hasSize(2);
            } finally {
                resumed.complete(null);
            }
        }
    }

    @Test
    @Tag("slow")
    void aChangeThatWasSentToALeaderThatStandsStillIsDecidedByTheNextOne() {
        try (TestCluster cluster = cluster()) {
            long leader = cluster.membersByAddress().get(0);
            long asked = leader % 3 + 1;
            eventually(
                    "the leader to be known in its place",
                    () -> cluster.get(asked).status().leaderId() == leader);
            CompletableFuture<Void> resumed = cluster.pause(leader);
            try {
                assertThat(change(cluster, asked, MemberRequest.remove(leader)).list())
                        .hasSize(2);
            } finally {
                resumed.complete(null);
            }
        }
    }

    @Test
    void capitalsInTheHostOfAPeerUrlMakeNoDifference() {
        try (TestCluster cluster = cluster()) {
            MemberRequest added = MemberRequest.add(cluster.prepare(4).replace("localhost", "LocalHost"), false);
            assertThat(added.peerUrl()).contains("LocalHost");
            change(cluster, 1, added);

            cluster.start(4, true);

            assertThat(TestCluster.id(cluster.get(4))).isEqualTo(added.id());
        }
    }
}
