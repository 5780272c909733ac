package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.get;
import static io.mandate.server.raft.host.TestCluster.readWhileLeadersMove;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.LoggedLines;
import io.mandate.server.files.DurableProperties;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.identity.KnownDisks;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerTransport;
import io.mandate.server.raft.transport.PeerVersions;
import io.mandate.server.raft.transport.TestTransports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three members lose their disks, and begin the cluster again while the third is down. */
@Tag("integration")
@Timeout(120)
class WipedMajorityTest {
    private static final List<Long> WIPED = List.of(1L, 2L);
    private static final long SURVIVOR = 3;
    private static final long CLUSTER_OF_THE_FLAGS = 77;

    @TempDir
    Path directory;

    /** Three members that have all accepted each other, and a key. */
    private TestCluster cluster() {
        return cluster(CLUSTER_OF_THE_FLAGS);
    }

    private TestCluster cluster(long clusterId) {
        TestCluster cluster = new TestCluster(directory, 3, 1_000_000);
        for (long id = 1; id <= 3; id++) {
            ReplicaOptions flags = cluster.options(id, false);
            cluster.start(id, flags.in(clusterId, id, flags.peers()));
        }
        cluster.put(0, "k", "precious");
        for (long id = 1; id <= 3; id++) {
            Path file = directory.resolve("member-" + id).resolve("members");
            eventually(
                    "all connections of " + id,
                    () -> DurableProperties.read(file).keySet(),
                    keys -> {
                        long urls = keys.stream()
                                .filter(key -> key.endsWith(".url"))
                                .count();
                        return urls == 2 && keys.stream().noneMatch(key -> key.endsWith(".unanswered"));
                    });
        }
        return cluster;
    }

    private static void assertStartsAreRefused(TestCluster cluster) {
        for (long id : WIPED) {
            assertThatThrownBy(() -> cluster.start(id, false))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContainingAll("--force-new-cluster", "--initial-cluster-state existing");
        }
    }

    /** A cluster that was restored, or has grown, has another id than its flags give to an empty disk. */
    @ParameterizedTest
    @ValueSource(longs = {CLUSTER_OF_THE_FLAGS, 78})
    void theSecondStoreEndsWhenTheSurvivorReturnsAndStaysStoppedWithoutIt(long clusterId) {
        try (TestCluster cluster = cluster(clusterId)) {
            List.of(1L, 2L, SURVIVOR).forEach(cluster::stop);
            WIPED.forEach(cluster::wipe);
            WIPED.forEach(id -> cluster.start(id, false));
            cluster.put(0, "k", "of the second store");

            RaftHost survivor = cluster.start(SURVIVOR, false);
            for (long id : WIPED) {
                assertThat(get(cluster.host(id).failure())).contains("second store", "--force-new-cluster");
            }
            assertThat(survivor.failure()).isNotDone();
            List.of(1L, 2L, SURVIVOR).forEach(cluster::stop);
            assertStartsAreRefused(cluster);
        }
    }

    @Test
    @Tag("slow")
    void noSecondStoreBeginsWhileTheSurvivorIsWaitedFor() {
        try (TestCluster cluster = cluster().withInitialClusterWait(Duration.ofHours(1));
                LoggedLines logged = LoggedLines.of(InitialClusterWait.class)) {
            List.of(1L, 2L, SURVIVOR).forEach(cluster::stop);
            WIPED.forEach(cluster::wipe);
            WIPED.forEach(id -> cluster.start(id, false));
            ReplicaOptions survivor = cluster.options(SURVIVOR, false);
            assertThat(logged.await("WARN waiting-for-founders", WIPED.size()))
                    .allMatch(line -> line.contains("missing=[" + survivor.peerUrl(survivor.ownAddress()) + "]"));

            cluster.start(SURVIVOR, false);
            for (long id : WIPED) {
                assertThat(get(cluster.host(id).failure())).contains("--force-new-cluster");
                assertThat(cluster.get(id, 0).status().term()).isZero();
            }
        }
    }

    @Test
    void initialMembersWaitOnlyUntilTheyHaveMetAndNotAtALaterStart() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000)) {
            cluster.withInitialClusterWait(Duration.ofHours(1)).startAll().put(0, "k", "v");
            List.of(1L, 2L, 3L).forEach(cluster::stop);
            List.of(1L, 2L).forEach(id -> cluster.start(id, false));
            assertThat(readWhileLeadersMove(cluster.leader(0), "k")).isEqualTo("v");
        }
    }

    @Test
    void aMajorityBeginsAloneWhenItsWaitIsOver() {
        try (TestCluster cluster =
                        new TestCluster(directory, 3, 1_000_000).withInitialClusterWait(Duration.ofMillis(200));
                LoggedLines logged = LoggedLines.of(InitialClusterWait.class)) {
            List.of(1L, 2L).forEach(id -> cluster.start(id, false));
            cluster.put(0, "k", "v");
            assertThat(logged.all()).anyMatch(line -> line.startsWith("WARN beginning-without-founders"));
        }
    }

    @Test
    void emptyDisksThatWereRefusedAtTheirStartStayStoppedWithoutTheSurvivor() {
        try (TestCluster cluster = cluster()) {
            WIPED.forEach(cluster::stop);
            WIPED.forEach(cluster::wipe);
            assertStartsAreRefused(cluster);
            cluster.stop(SURVIVOR);
            assertStartsAreRefused(cluster);
        }
    }

    @Test
    @Tag("slow")
    void aStrayNodeAtTheAddressOfAMemberThatHasAcceptedTheOthersStopsNobody() throws IOException {
        try (TestCluster cluster = cluster();
                TestTransports transports = new TestTransports()) {
            cluster.stop(SURVIVOR);
            Map<Long, Integer> refusals = new ConcurrentHashMap<>();
            PeerTransport stray = transports.create(
                    new PeerHello(PeerVersions.SUPPORTED, CLUSTER_OF_THE_FLAGS, SURVIVOR, 1, UUID.randomUUID(), ""),
                    other -> {
                        refusals.merge(other.memberId(), 1, Integer::sum);
                        return Optional.of(KnownDisks.hadAnotherDisk(other.memberId()));
                    },
                    Map.of());
            stray.listen(cluster.options(SURVIVOR, false).listenAddress());
            for (long id : WIPED) {
                eventually("a second attempt of " + id, () -> refusals.getOrDefault(id, 0) >= 2);
                assertThat(cluster.host(id).failure()).isNotDone();
                assertThat(readWhileLeadersMove(cluster.get(id), "k")).isEqualTo("precious");
            }
        }
    }
}
