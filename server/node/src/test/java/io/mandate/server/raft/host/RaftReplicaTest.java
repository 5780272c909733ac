package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.get;
import static io.mandate.server.raft.host.TestCluster.put;
import static io.mandate.server.raft.host.TestCluster.read;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.LoggedLines;
import io.mandate.server.log.DamagedLogException;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.StateMachineListener;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.leader.NoLeaderWarning;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RaftReplicaTest {
    @TempDir
    Path directory;

    @Test
    void aSingleReplicaServesAndKeepsItsDataOverARestart() {
        try (TestCluster cluster = new TestCluster(directory, 1, 1_000_000).startAll()) {
            assertThat(cluster.put(0, "a", "1").revision()).isEqualTo(2);
            cluster.stop(1);
            cluster.start(1, false);
            assertThat(read(cluster.leader(), "a")).isEqualTo("1");
        }
    }

    @Test
    @Tag("slow")
    void aReplicaWithoutAMajorityWarnsThatThereIsNoLeader() throws Exception {
        try (LoggedLines logged = LoggedLines.of(NoLeaderWarning.class);
                TestCluster cluster = new TestCluster(directory, 3, 1_000_000)) {
            RaftGroup alone = cluster.start(1, false).group(0);
            long nowNanos = System.nanoTime();
            alone.warnIfLeaderless(nowNanos + TimeUnit.SECONDS.toNanos(11));
            logged.await("WARN no-leader group=0 for-seconds=", 1);
            assertThat(logged.all()).singleElement().asString().contains(" connected=1/3 ");
            cluster.start(2, false);
            logged.await("INFO leader-again group=0 leader=", 1);
        }
    }

    @Test
    void aReplicaHasAppliedWhatItAcknowledges() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000).startAll()) {
            for (RaftReplica writer : cluster.all()) {
                for (int round = 0; round < 20; round++) {
                    long revision = put(writer, "k", "v").revision();
                    assertThat(writer.keyspace().revision()).isGreaterThanOrEqualTo(revision);
                    TestCluster.get(writer.propose(Request.of(new Command.Compact(revision))));
                    assertThat(writer.keyspace().compactedRevision()).isEqualTo(revision);
                }
            }
        }
    }

    @Test
    void everyReplicaServesWritesAndReadsSeeAllAcknowledgedWrites() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000).startAll()) {
            cluster.leader();
            long revision = 1;
            for (int round = 0; round < 20; round++) {
                for (RaftReplica writer : cluster.all()) {
                    assertThat(put(writer, "k", "v" + revision).revision()).isEqualTo(revision + 1);
                    for (RaftReplica reader : cluster.all()) {
                        assertThat(read(reader, "k")).isEqualTo("v" + revision);
                    }
                    revision++;
                }
            }
        }
    }

    @Test
    void aBurstSharesLogEntries() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000).startAll()) {
            for (RaftReplica writer : List.of(cluster.leader(), cluster.follower())) {
                long before = cluster.leader().status().appliedIndex();
                List<CompletableFuture<Outcome>> burst = new ArrayList<>();
                // On a busy machine the loop could otherwise keep up with this thread.
                CompletableFuture<Void> goesOn = cluster.pause(TestCluster.id(writer));
                for (int i = 0; i < 2_000; i++) {
                    burst.add(writer.propose(Request.of(TxnOperation.Put.of(Bytes.utf8("k" + i), Bytes.utf8("v")))));
                }
                goesOn.complete(null);
                burst.forEach(TestCluster::get);
                assertThat(cluster.leader().status().appliedIndex() - before).isLessThan(500);
            }
        }
    }

    @Test
    void acknowledgedWritesSurviveTheLossOfTheLeaderAndARestartOfAll() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000).startAll()) {
            cluster.put(0, "before", "1");
            long leader = TestCluster.id(cluster.leader());
            cluster.stop(leader);
            cluster.put(0, "between", "2");
            cluster.start(leader, false);
            assertThat(read(cluster.get(leader), "between")).isEqualTo("2");
            for (long id = 1; id <= 3; id++) {
                cluster.stop(id);
            }
            cluster.startAll();
            assertThat(read(cluster.leader(), "before")).isEqualTo("1");
            assertThat(read(cluster.follower(), "between")).isEqualTo("2");
        }
    }

    @Test
    @Tag("slow")
    void aReplicaThatIsBehindTheLogInstallsASnapshot() {
        try (TestCluster cluster = new TestCluster(directory, 3, 200).startAll()) {
            long lagging = TestCluster.id(cluster.follower());
            cluster.stop(lagging);
            for (int i = 0; i < 1_000; i++) {
                cluster.put(0, "k" + i % 10, "v" + i);
            }
            cluster.start(lagging, false);
            assertThat(read(cluster.get(lagging), "k9")).isEqualTo("v999");
            assertEqualReplicas(cluster);
        }
    }

    @Test
    void aReplicaWhoseLogBeginsAfterAMissingSnapshotDoesNotStart() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1, 10).startAll()) {
            Path snapshots = directory.resolve("member-1/snapshots/0");
            eventually("a snapshot after several others, which the log does not reach back to", () -> {
                cluster.put(0, "a", "1");
                return namesIn(snapshots).stream()
                        .anyMatch(name -> name.matches("[0-9a-f]{16}") && Long.parseLong(name, 16) >= 0x40);
            });
            cluster.stop(1);
            for (String name : namesIn(snapshots)) {
                Files.delete(snapshots.resolve(name));
            }
            assertThatThrownBy(() -> cluster.start(1, false))
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageContaining("a snapshot is missing");
        }
    }

    @Test
    void aReplicaCatchesUpWhileTheLeaderReplacesItsSnapshotsUnderLoad() {
        try (TestCluster cluster = new TestCluster(directory, 3, 10).startAll()) {
            long lagging = TestCluster.id(cluster.follower());
            cluster.stop(lagging);
            String large = "v".repeat(1 << 20); // a part of the snapshot each
            for (int i = 0; i < 40; i++) {
                cluster.put(0, "k" + i, large);
            }
            cluster.start(lagging, false);
            eventually("the member has caught up", () -> {
                long written = cluster.put(0, "a", "1").revision();
                return cluster.get(lagging).keyspace().revision() >= written - 5;
            });
        }
    }

    private static List<String> namesIn(Path directory) {
        return List.of(requireNonNull(directory.toFile().list()));
    }

    private static void assertEqualReplicas(TestCluster cluster) {
        cluster.all().forEach(replica -> get(replica.readBarrier()));
        assertThat(cluster.all().stream()
                        .map(replica -> replica.keyspace().hashKv(0))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void aMemberWithALostDiskVotesOnlyWithAnotherId() {
        try (TestCluster cluster = new TestCluster(directory, 3, 200).startAll()) {
            cluster.put(0, "a", "1");
            long wiped = TestCluster.id(cluster.follower());
            cluster.stop(wiped);
            cluster.wipe(wiped);
            assertThatThrownBy(() -> cluster.start(wiped, false))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("--initial-cluster-state existing");
            cluster.put(0, "b", "2");
            cluster.start(wiped, true);
            cluster.awaitVoter(wiped, 0);
            assertThat(TestCluster.id(cluster.get(wiped))).isNotEqualTo(wiped);
            assertThat(cluster.leader().appliedConfiguration().voters())
                    .hasSize(3)
                    .doesNotContain(wiped);
            assertThat(read(cluster.get(wiped), "b")).isEqualTo("2");
            assertEqualReplicas(cluster);
            cluster.stop(wiped == 1 ? 2 : 1);
            assertThat(cluster.put(0, "c", "3")).isInstanceOf(Outcome.Written.class);
        }
    }

    @Test
    void aDataDirectoryOfAnotherMemberIsRefused() {
        try (TestCluster cluster = new TestCluster(directory, 2, 200)) {
            cluster.start(1, false);
            cluster.stop(1);
            ReplicaOptions confused = cluster.options(2, "member-1", false, 1);
            assertThatThrownBy(() -> cluster.start(2, confused))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("belongs to another node");
        }
    }

    @Test
    @Tag("slow")
    void withoutAMajorityRequestsFailWithinTheTimeoutAndServiceReturns() {
        try (TestCluster cluster = new TestCluster(directory, 3, 200).startAll()) {
            cluster.put(0, "a", "1");
            long survivor = TestCluster.id(cluster.follower());
            for (long id = 1; id <= 3; id++) {
                if (id != survivor) {
                    cluster.stop(id);
                }
            }
            RaftReplica alone = cluster.get(survivor);
            CompletableFuture<Outcome> write =
                    alone.propose(Request.of(TxnOperation.Put.of(Bytes.utf8("b"), Bytes.utf8("2"))));
            CompletableFuture<Void> barrier = alone.readBarrier();
            assertThat(kindOf(write)).isIn(Kind.NO_LEADER, Kind.LEADER_CHANGED, Kind.TIMED_OUT);
            assertThat(kindOf(barrier)).isEqualTo(Kind.TIMED_OUT);
            cluster.start(survivor % 3 + 1, false);
            assertThat(cluster.put(0, "c", "3")).isInstanceOf(Outcome.Written.class);
        }
    }

    @Test
    void leadershipIsProvenByTheLeaderOnly() {
        try (TestCluster cluster = new TestCluster(directory, 3, 200).startAll()) {
            RaftReplica leader = cluster.leader();
            assertThat(get(leader.proveLeadership())).isEqualTo(leader.status().term());
            assertThat(kindOf(cluster.follower().proveLeadership())).isEqualTo(Kind.NOT_LEADER);
        }
    }

    @Test
    void leadershipMovesToTheGivenMember() {
        try (TestCluster cluster = new TestCluster(directory, 3, 200).startAll()) {
            RaftReplica target = cluster.follower();
            assertThat(kindOf(target.moveLeader(TestCluster.id(target)))).isEqualTo(Kind.NOT_LEADER);
            assertThat(kindOf(cluster.leader().moveLeader(99))).isEqualTo(Kind.BAD_TRANSFEREE);
            get(cluster.leader().moveLeader(TestCluster.id(target)));
            eventually("the move", () -> target.status().isLeader());
            assertThat(put(target, "a", "1")).isInstanceOf(Outcome.Written.class);
        }
    }

    @Test
    void writesThroughAnyNodeSurviveTransfersOfLeadershipAndAreAppliedOnce() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1, 10_000, 3_000).startAll()) {
            List<CompletableFuture<Outcome>> writes = new ArrayList<>();
            Request put = Request.of(TxnOperation.Put.of(Bytes.utf8("a"), Bytes.utf8("1")));
            long before = get(cluster.leader().propose(put)).revision();
            for (int transfer = 0; transfer < 20; transfer++) {
                CompletableFuture<Void> moved = cluster.leader().moveLeader(TestCluster.id(cluster.follower()));
                cluster.all().forEach(replica -> writes.add(replica.propose(put)));
                get(moved);
                writes.forEach(TestCluster::get);
            }
            assertThat(get(cluster.leader().propose(put)).revision()).isEqualTo(before + writes.size() + 1);
        }
    }

    @Test
    void aLeaderThatStopsCompletesTheWritesThatItHeldDuringItsHandOver() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1, 10_000, 3_000).startAll()) {
            RaftReplica leaving = cluster.leader();
            put(leaving, "a", "0");
            CompletableFuture<Outcome> held = new CompletableFuture<>();
            leaving.addListener(new StateMachineListener() {
                @Override
                public void leadershipLost() {
                    leaving.propose(Request.of(TxnOperation.Put.of(Bytes.utf8("a"), Bytes.utf8("1"))))
                            .whenComplete((outcome, failure) -> held.complete(outcome));
                }
            });
            cluster.stop(TestCluster.id(leaving));
            assertThat(get(held)).isInstanceOf(Outcome.Written.class);
        }
    }

    @Test
    void aLeaderDoesNotHandOverToAMemberThatStandsStill() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1, 10_000, 3_000).startAll()) {
            long leaving = TestCluster.id(cluster.leader());
            List<Long> others = cluster.membersByAddress().stream()
                    .filter(member -> member != leaving)
                    .toList();
            CompletableFuture<Void> resumed = cluster.pause(others.get(0));
            try {
                cluster.host(leaving).handOver();
                eventually(
                        "the member that runs to lead",
                        () -> cluster.get(others.get(1)).status().isLeader());
            } finally {
                resumed.complete(null);
            }
        }
    }

    @Test
    void anOversizedRequestIsRefused() {
        try (TestCluster cluster = new TestCluster(directory, 1, 200).startAll()) {
            RaftReplica replica = cluster.leader();
            assertThat(kindOf(replica.propose(
                            Request.of(TxnOperation.Put.of(Bytes.utf8("a"), Bytes.owning(new byte[2 << 20]))))))
                    .isEqualTo(Kind.REQUEST_TOO_LARGE);
        }
    }

    private static Kind kindOf(CompletableFuture<?> future) {
        try {
            get(future);
            throw new AssertionError("expected a failure");
        } catch (CompletionException failed) {
            return ((ReplicationException) requireNonNull(failed.getCause())).kind();
        }
    }
}
