package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.loop.SharedEventLoop;
import io.mandate.server.loop.Stall;
import io.mandate.server.loop.WorkerLoop;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Repairs;
import io.mandate.server.meter.TransportMeters;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.group.RaftReplica;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member whose disk or thread makes no progress gives way, but only to members that do. */
@Tag("slow")
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StallTest {
    @TempDir
    Path directory;

    private TestCluster cluster(int size) {
        return new TestCluster(directory, size, 1_000_000).startAll();
    }

    private static CompletableFuture<Outcome> write(RaftReplica replica) {
        return replica.propose(Request.of(TxnOperation.Put.of(Bytes.utf8("a"), Bytes.utf8("1"))));
    }

    private static void assertFails(CompletableFuture<?> request, Kind kind) {
        assertThatThrownBy(() -> TestCluster.get(request))
                .hasMessageContaining("is stalled")
                .extracting(ReplicationException::kindOf)
                .isEqualTo(kind);
    }

    private static RaftReplica successorOf(RaftReplica stalled, TestCluster cluster) {
        return eventually(
                        "another leader",
                        () -> cluster.all().stream()
                                .filter(other -> other != stalled && other.leads())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    @Test
    void aLeaderWhoseDiskHangsGivesWayRefusesItsClientsAndReturnsWithItsDisk() {
        try (TestCluster cluster = cluster(3)) {
            RaftReplica stalled = cluster.leader();
            TestCluster.put(stalled, "a", "0");
            cluster.disk(id(stalled)).hang();

            assertFails(write(stalled), Kind.LEADER_CHANGED);

            RaftReplica successor = successorOf(stalled, cluster);
            TestCluster.put(successor, "b", "2");
            eventually("its withdrawal", stalled::stall, Optional.of(new Stall("log-writer", true))::equals);
            assertFails(stalled.readBarrier(), Kind.LEADER_CHANGED);
            assertFails(successor.moveLeader(id(stalled)), Kind.BAD_TRANSFEREE);

            cluster.disk(id(stalled)).resume();
            eventually("the end of the stall", () -> stalled.stall().isEmpty());
            assertThat(TestCluster.read(stalled, "b")).isEqualTo("2");
            TestCluster.get(successor.moveLeader(id(stalled)));
            assertThat(cluster.host(id(stalled)).repairs().count(Repairs.Kind.GAVE_WAY))
                    .isPositive();
        }
    }

    @Test
    void aLeaderWhoseLoopStandsStillIsReplaced() {
        try (TestCluster cluster = cluster(3)) {
            RaftReplica stalled = cluster.leader();
            CompletableFuture<Void> resumed = cluster.pause(id(stalled));
            try {
                TestCluster.put(successorOf(stalled, cluster), "b", "2");
            } finally {
                resumed.complete(null);
            }
            assertThat(TestCluster.readWhileLeadersMove(stalled, "b")).isEqualTo("2");
        }
    }

    /** The other member is a learner, because a leader that loses its majority may step down before it sends any. */
    @Test
    void aLeaderWhoseLoopStoodStillCountsLateHeartbeats() {
        try (TestCluster cluster = cluster(1)) {
            TestCluster.get(cluster.host(1).members().change(MemberRequest.add(cluster.prepare(2), true)));
            TransportMeters meters = cluster.host(1).transportMeters();
            eventually("the learner as a peer", () -> !meters.peers().isEmpty());
            CompletableFuture<Void> resumed = cluster.pause(1);
            long before = meters.lateHeartbeats();
            try {
                eventually("a stall", cluster.get(1)::stall, Optional.of(new Stall("node-loop", true))::equals);
            } finally {
                resumed.complete(null);
            }
            eventually("late heartbeats", () -> meters.lateHeartbeats() > before);
        }
    }

    private TestCluster clusterWithFourMegabytesOfData(int size) {
        TestCluster cluster = new TestCluster(directory, size, 1_000_000);
        for (long id = 1; id <= size; id++) {
            cluster.start(id, MemoryBudget.ofHeap(8 << 20));
        }
        cluster.put(0, "a", "0");
        cluster.all().forEach(replica -> TestCluster.readWhileLeadersMove(replica, "a"));
        return cluster;
    }

    /** Returns the pin for which the leader's next entry waits. */
    private static KeyspaceSnapshot fillWithPinnedHistory(TestCluster cluster, RaftReplica leader) {
        KeyspaceSnapshot pinning = TestCluster.get(leader.snapshot());
        for (int quarters = 0; quarters < 20; quarters++) {
            TestCluster.put(leader, "large", "x".repeat(256 << 10));
        }
        cluster.propose(0, new Command.Compact(leader.keyspace().revision()));
        TestCluster.put(leader, "a", "0");
        return pinning;
    }

    @Test
    void aLeaderThatDoesNotApplyGivesWayAndReturns() {
        try (TestCluster cluster = clusterWithFourMegabytesOfData(3)) {
            RaftReplica stalled = cluster.leader();
            KeyspaceSnapshot pinning = fillWithPinnedHistory(cluster, stalled);

            assertFails(write(stalled), Kind.LEADER_CHANGED);
            TestCluster.put(successorOf(stalled, cluster), "b", "2");
            eventually("its withdrawal", stalled::stall, Optional.of(new Stall("apply", true))::equals);

            pinning.close();
            eventually("the end of the stall", () -> stalled.stall().isEmpty());
            assertThat(TestCluster.read(stalled, "b")).isEqualTo("2");
        }
    }

    @Test
    void aSingleNodeRevokesThePinForWhichItsEntriesWait() {
        try (TestCluster cluster = clusterWithFourMegabytesOfData(1)) {
            RaftReplica only = cluster.leader();
            KeyspaceSnapshot hash = fillWithPinnedHistory(cluster, only).heldBy(Pin.Holder.HASH);
            write(only);

            eventually("the write", () -> only.keyspace().sizeBytes() < 2 << 20);
            assertThat(TestCluster.read(only, "a")).isEqualTo("1");
            assertThatThrownBy(hash::dataHash).hasMessageContaining("writes have waited");
        }
    }

    @Test
    void aLeaderWhoseLeaseThreadIsBlockedGivesWay() {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (TestCluster cluster = cluster(3);
                SharedEventLoop thread = SharedEventLoop.start("lease-keeper")) {
            RaftReplica stalled = cluster.leader();
            cluster.host(id(stalled)).watch("lease-keeper", thread);

            thread.register(new WorkerLoop.Worker() {
                @Override
                public void run() {
                    unblocked.join();
                }

                @Override
                public long idleNanos() {
                    return Long.MAX_VALUE;
                }

                @Override
                public void failed(Throwable bug) {}
            });

            successorOf(stalled, cluster);
            eventually("its withdrawal", stalled::stall, Optional.of(new Stall("lease-keeper", true))::equals);
        } finally {
            unblocked.complete(null);
        }
    }

    @Test
    void aLeaderThatCannotReadWhatAMemberLacksGivesWayButServesItsClients() {
        try (TestCluster cluster = cluster(3)) {
            long behind = id(cluster.follower());
            cluster.stop(behind);
            for (int megabytes = 0; megabytes < 7; megabytes++) { // more than a leader keeps in memory
                cluster.put(0, "large", "x".repeat(1 << 20));
            }
            cluster.put(0, "last", "1");
            RaftReplica stalled = cluster.leader();
            cluster.disk(id(stalled)).hangReads();

            cluster.start(behind, false);

            successorOf(stalled, cluster);
            assertThat(TestCluster.readWhileLeadersMove(cluster.get(behind), "last"))
                    .isEqualTo("1");
            assertThat(stalled.stall()).contains(new Stall("snapshots", false));
            assertThat(TestCluster.readWhileLeadersMove(stalled, "last")).isEqualTo("1");
        }
    }

    @Test
    void whenAllDisksHangTheLeaderStaysAndServesReads() {
        try (TestCluster cluster = cluster(3)) {
            RaftReplica leader = cluster.leader();
            TestCluster.put(leader, "a", "0");
            cluster.all().forEach(replica -> TestCluster.read(replica, "a"));
            long term = leader.term();
            List<HangingDisk> disks = cluster.all().stream()
                    .map(replica -> cluster.disk(id(replica)))
                    .toList();
            disks.forEach(HangingDisk::hang);

            write(leader);

            eventually(
                    "all to report a stall",
                    () -> cluster.all().stream()
                            .allMatch(replica -> replica.stall().isPresent()));
            for (RaftReplica replica : cluster.all()) {
                assertThat(TestCluster.read(replica, "a")).isEqualTo("0");
                assertThat(replica.stall()).contains(new Stall("log-writer", false));
                assertThat(replica.term()).isEqualTo(term);
            }
        }
    }

    @Test
    void aSingleNodeWhoseDiskHangsServesReadsAndStopsButKeepsItsDirectoryLocked() {
        try (TestCluster cluster = cluster(1)) {
            RaftReplica only = cluster.leader();
            TestCluster.put(only, "a", "0");
            cluster.disk(1).hang();
            write(only);
            eventually("a stall", () -> only.stall().isPresent());
            assertThat(TestCluster.read(only, "a")).isEqualTo("0");
            assertThat(cluster.host(1).stalls().count()).isPositive();

            cluster.stop(1);

            assertThatThrownBy(() -> cluster.start(1, false)).isInstanceOf(IdentityException.class);
            cluster.disk(1).resume();
            eventually("the release of the directory", () -> opens(cluster));
            cluster.start(1, false);
        }
    }

    /** A successor would share the name of the unfinished snapshot with it. */
    @Test
    void aStoppedNodeKeepsItsDirectoryLockedUntilItsSnapshotThreadHasEndedAndSavesNoMore() {
        CompletableFuture<Void> written = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(directory, 1, 10).startAll()) {
            cluster.host(1).background().execute(written::join);
            for (int i = 0; i < 20; i++) {
                cluster.put(0, "a", "v" + i);
            }

            cluster.stop(1);

            assertThatThrownBy(() -> cluster.start(1, false)).isInstanceOf(IdentityException.class);
            written.complete(null);
            eventually("the release of the directory", () -> opens(cluster));
            assertThat(directory.resolve("member-1/snapshots/0")).isEmptyDirectory();
            cluster.start(1, false);
            assertThat(TestCluster.read(cluster.leader(), "a")).isEqualTo("v19");
        } finally {
            written.complete(null);
        }
    }

    private static boolean opens(TestCluster cluster) {
        try {
            new RaftHost(cluster.options(1, false)).close();
            return true;
        } catch (IdentityException inUse) {
            return false;
        }
    }

    @Test
    void aLoopThatIsStuckIsReported() {
        try (TestCluster cluster = cluster(1)) {
            RaftReplica only = cluster.leader();
            CompletableFuture<Void> resumed = cluster.pause(1);
            try {
                eventually("a stall", () -> only.stall().equals(Optional.of(new Stall("node-loop", true))));
            } finally {
                resumed.complete(null);
            }
            eventually("its end", () -> only.stall().isEmpty());
        }
    }
}
