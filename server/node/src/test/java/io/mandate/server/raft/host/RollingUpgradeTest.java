package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.put;
import static io.mandate.server.raft.host.TestCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.raft.Entry;
import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.proposal.TestBatches;
import io.mandate.server.raft.transport.PeerVersions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose members name different versions of the peer protocol in their hellos. */
@Tag("integration")
@Timeout(180)
class RollingUpgradeTest {
    private static final PeerVersions CURRENT = PeerVersions.SUPPORTED;
    private static final PeerVersions NEXT = new PeerVersions(3, 4);
    private static final PeerVersions MUCH_LATER = new PeerVersions(4, 5);
    private static final List<Long> MEMBERS = List.of(1L, 2L, 3L);

    @TempDir
    Path directory;

    private static void assertAllServe(TestCluster cluster, String value) {
        for (RaftReplica writer : cluster.all()) {
            put(writer, "k", value + TestCluster.id(writer));
            for (RaftReplica reader : cluster.all()) {
                assertThat(read(reader, "k")).isEqualTo(value + TestCluster.id(writer));
            }
        }
    }

    private static void restart(TestCluster cluster, long member, PeerVersions versions) {
        cluster.stop(member);
        cluster.start(member, versions);
        eventually(
                "a leader that " + member + " knows",
                () -> cluster.get(member).status().hasLeader());
    }

    private static void startAll(TestCluster cluster, PeerVersions versions) {
        MEMBERS.forEach(member -> cluster.start(member, versions));
    }

    /** Upgrades the followers first and the leader last, each when the one before serves again. */
    private static void upgrade(TestCluster cluster) {
        List<Long> order = new ArrayList<>(MEMBERS);
        Long leader = TestCluster.id(cluster.leader());
        order.remove(leader);
        order.add(leader);
        for (int done = 0; done < order.size(); done++) {
            restart(cluster, order.get(done), NEXT);
            assertAllServe(cluster, "upgraded " + (done + 1) + " ");
        }
        assertAllServe(cluster, "all ");
    }

    @Test
    void nodesAreUpgradedOneByOneWithoutInterruption() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000)) {
            startAll(cluster, CURRENT);
            cluster.put(0, "before", "1");
            upgrade(cluster);
            MEMBERS.forEach(cluster::stop);
            startAll(cluster, NEXT);
            assertThat(read(cluster.leader(), "before")).isEqualTo("1");
            assertThat(read(cluster.follower(), "k")).startsWith("all ");
        }
    }

    @Test
    void aNodeGoesBackToTheCurrentVersion() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000)) {
            startAll(cluster, CURRENT);
            long one = TestCluster.id(cluster.follower());
            restart(cluster, one, NEXT);
            assertAllServe(cluster, "upgraded ");
            restart(cluster, one, CURRENT);
            assertAllServe(cluster, "downgraded ");
        }
    }

    @Test
    void aNodeStopsWithTheCauseIfItsLogHasABatchOfALaterRelease() {
        try (TestCluster cluster = new TestCluster(directory, 1, 1_000_000).startAll()) {
            cluster.put(0, "k", "v");
            cluster.stop(1);
            Path logDirectory = cluster.options(1, false).dataDirectory().resolve("log");
            try (SegmentLog log = SegmentLog.open(logDirectory, SegmentLogOptions.forGroups(1, false))) {
                long term = EntryCodec.readHardState(log.note(0)).term();
                Entry later = new Entry(log.lastIndex(0) + 1, term, TestBatches.ofALaterFormat());
                log.write(new LogBatch().append(0, later.index(), List.of(EntryCodec.write(later))));
            }
            assertThatThrownBy(() -> cluster.start(1, CURRENT))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContainingAll("format 3", "run the release that wrote it, or a newer one");
        }
    }

    @Test
    void aReleaseWithoutACommonVersionIsRejectedAndTheOthersAreNotAffected() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000)) {
            cluster.start(1, CURRENT);
            cluster.start(2, CURRENT);
            cluster.put(0, "a", "1");
            assertThatThrownBy(() -> cluster.start(3, MUCH_LATER))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContainingAll("4 to 5", "speaks 3", "consecutive releases");
            assertThat(read(cluster.leader(), "a")).isEqualTo("1");
            cluster.start(3, CURRENT);
            assertAllServe(cluster, "three ");
        }
    }
}
