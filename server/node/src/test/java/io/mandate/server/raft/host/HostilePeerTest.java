package io.mandate.server.raft.host;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.raft.host.TestCluster.put;
import static io.mandate.server.raft.host.TestCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.Outcome;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.proposal.TestBatches;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerListener;
import io.mandate.server.raft.transport.PeerTransport;
import io.mandate.server.raft.transport.PeerVersions;
import io.mandate.server.raft.transport.TestTransports;
import io.mandate.server.raft.transport.TransportException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that sends invalid messages. It loses its connection; no node fails and no member list changes. */
@Tag("integration")
@Timeout(120)
class HostilePeerTest {
    private static final long SEED = 20_260_303;
    private static final long HOSTILE = 3;
    private static final long TIMEOUT_MILLIS = 10_000;

    @TempDir
    Path directory;

    /** A transport of the hostile member, which connects to a node. */
    private static PeerTransport hostile(TestTransports transports, TestCluster cluster, long node) {
        PeerHello hello = new PeerHello(PeerVersions.SUPPORTED, 77, HOSTILE, 1, UUID.randomUUID(), "");
        return transports.create(hello, other -> Optional.empty(), Map.of(node, port(cluster, node)));
    }

    private static int port(TestCluster cluster, long node) {
        return cluster.options(node, false).listenAddress().getPort();
    }

    private static void assertRefused(PeerTransport hostile, long node, int kind, byte[] request) {
        eventually("a connection to " + node, () -> hostile.isConnected(node));
        assertThatThrownBy(() ->
                        hostile.call(node, 0, kind, request, TIMEOUT_MILLIS).join())
                .hasCauseInstanceOf(TransportException.class)
                .hasMessageNotContaining("did not answer"); // that would be a node that processes the request
    }

    @Test
    void invalidMessagesFailNoNode() {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000)) {
            cluster.start(1, false);
            cluster.start(2, false);
            long leader = TestCluster.id(cluster.leader());
            Random random = new Random(SEED);
            try (TestTransports transports = new TestTransports()) {
                PeerTransport hostile = hostile(transports, cluster, leader);
                hostile.connect();
                assertRefused(hostile, leader, PeerMessages.FORWARDED_REQUESTS, new byte[0]);
                assertRefused(hostile, leader, PeerMessages.FORWARDED_REQUESTS, new byte[] {1, 0x7f, -1, -1, -1});
                assertRefused(
                        hostile,
                        leader,
                        PeerMessages.FORWARDED_REQUESTS,
                        TestBatches.ofALaterFormat().entry());
                for (int round = 0; round < 20; round++) {
                    byte[] nonsense = new byte[random.nextInt(64)];
                    random.nextBytes(nonsense);
                    assertRefused(hostile, leader, PeerMessages.FORWARDED_REQUESTS, nonsense);
                }
                assertRefused(hostile, leader, 99, new byte[0]);
                for (int kind : new int[] {PeerMessages.CHANGE_MEMBERS, PeerMessages.FOLLOW_MEMBERS}) {
                    assertRefused(hostile, leader, kind, new byte[0]);
                    assertRefused(hostile, leader, kind, new byte[] {1, 2, 3});
                }
                assertRefused(hostile, leader, PeerMessages.SNAPSHOT_PART, new byte[3]);
                assertRefused(hostile, leader, PeerMessages.SNAPSHOT_PART, new byte[100]);
            }
            for (long id : List.of(1L, 2L)) {
                assertThat(cluster.host(id).failure()).isNotDone();
                assertThat(put(cluster.get(id), "a", "by " + id)).isInstanceOf(Outcome.Written.class);
                assertThat(read(cluster.leader(), "a")).isEqualTo("by " + id);
            }
        }
    }

    @Test
    void aNodeThatIsNotAMemberIsRejectedAndNotStored() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3, 1_000_000).startAll();
                TestTransports transports = new TestTransports()) {
            cluster.leader();
            eventually("a leader at 2", () -> cluster.get(2).status().hasLeader());
            for (long id : new long[] {2, 99}) {
                PeerHello hello = new PeerHello(PeerVersions.SUPPORTED, 77, id, 1, UUID.randomUUID(), "");
                PeerTransport stranger =
                        transports.create(hello, other -> Optional.empty(), Map.of(2L, port(cluster, 2)));
                BlockingQueue<String> reasons = new LinkedBlockingQueue<>();
                stranger.addListener(new PeerListener() {
                    @Override
                    public void refused(long refusing, String reason) {
                        reasons.add(reason);
                    }
                });
                stranger.connect();
                assertThat(reasons.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).contains("--initial-cluster");
            }
        }
        assertThat(directory.resolve("member-2/members")).content().doesNotContain("63=", "2=");
    }
}
