package io.mandate.verify.dashboards;

import static io.mandate.testkit.Eventually.eventually;
import static io.mandate.verify.dashboards.EtcdAlert.FAILED_CALLS;
import static io.mandate.verify.dashboards.EtcdAlert.FAILED_PROPOSALS;
import static io.mandate.verify.dashboards.EtcdAlert.LEADER_CHANGES;
import static io.mandate.verify.dashboards.EtcdAlert.LOW_SPACE;
import static io.mandate.verify.dashboards.EtcdAlert.MEMBER_DOWN;
import static io.mandate.verify.dashboards.EtcdAlert.NO_LEADER;
import static io.mandate.verify.dashboards.EtcdAlert.SLOW_CALLS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.fixtures.ExternalTool;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.NodeClient;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerKind;
import io.mandate.verify.process.ServerProcess;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The same faults raise the same of etcd's alerts on three members of etcd and of Mandate. */
@Tag("long")
@Timeout(300)
class EtcdAlertsTest {
    /** Scrapes without a pause would take the CPU time of the servers. */
    private static final Duration POLL = Duration.ofMillis(50);

    private static final int QUOTA_BYTES = 2 << 20;
    private static final int VALUE_BYTES = QUOTA_BYTES / 64;

    /** What etcd's other alerts and its dashboard ask for. The faults move the metrics of {@link EtcdAlert}. */
    private static final List<String> ALSO_QUERIED = List.of(
            "etcd_disk_backend_commit_duration_seconds_bucket",
            "etcd_disk_wal_fsync_duration_seconds_bucket",
            "etcd_network_client_grpc_received_bytes_total",
            "etcd_network_client_grpc_sent_bytes_total",
            "etcd_network_peer_received_bytes_total",
            "etcd_network_peer_round_trip_time_seconds_bucket",
            "etcd_network_peer_sent_bytes_total",
            "process_resident_memory_bytes");

    @TempDir
    Path directory;

    @Test
    void theSameAlertsFireAndTheSeriesHaveTheSameLabels() throws Exception {
        ServerBinary reference = TestedServer.etcd();
        FutureTask<Map<String, Set<String>>> ofEtcd = new FutureTask<>(() -> labelsAfterFaults(reference));
        Thread beside = new Thread(ofEtcd, "etcd");
        beside.start();
        Map<String, Set<String>> mandate;
        try {
            mandate = labelsAfterFaults(TestedServer.mandate());
        } finally {
            beside.join();
        }
        Map<String, Set<String>> etcd = ofEtcd.get();
        etcd.keySet().retainAll(mandate.keySet());
        assertThat(etcd.keySet()).containsAll(ALSO_QUERIED);
        assertThat(mandate).containsAllEntriesOf(etcd);
    }

    /** Returns the names of the labels of each metric. */
    private Map<String, Set<String>> labelsAfterFaults(ServerBinary server) throws Exception {
        String[] flags = {"--metrics=extensive", "--quota-backend-bytes=" + QUOTA_BYTES};
        try (ProcessCluster cluster =
                ProcessCluster.of(server, 3, directory, flags).start()) {
            Faults faults = new Faults(cluster);
            faults.clientsExit();
            faults.leaderFreezes();
            faults.followerDiesAndReturns();
            faults.quotaIsReached();
            faults.leaderDies();
            faults.secondMemberDies();
            Map<String, Set<String>> labels = new TreeMap<>();
            faults.scrape()
                    .samples()
                    .keySet()
                    .forEach(series -> labels.put(series.name(), series.labels().keySet()));
            return labels;
        }
    }

    /** One fault after the other, each with the alerts that it raises. */
    private static final class Faults {
        private final ProcessCluster cluster;

        /** The nodes that are scraped. */
        private final List<ClusterNode> up;

        /** A busy machine raises these at any time. */
        private final Set<EtcdAlert> tolerated = EnumSet.of(LEADER_CHANGES, FAILED_PROPOSALS, SLOW_CALLS);

        Faults(ProcessCluster cluster) {
            this.cluster = cluster;
            this.up = new ArrayList<>(cluster.nodes());
        }

        void clientsExit() throws Exception {
            ClusterNode node = cluster.node(0);
            write(node);
            eventually(
                    "the lease is granted",
                    () -> succeeds(() -> LeaseGrpc.newBlockingStub(node.channel())
                            .leaseGrant(LeaseGrantRequest.newBuilder()
                                    .setID(7)
                                    .setTTL(600)
                                    .build())));
            Scrape before = connected();
            killAfter("PUT", "watch", "k", "--rev=1");
            // etcd 3.5 counts such a keep-alive as Unavailable, which its later releases have corrected.
            if (cluster.kind() == ServerKind.MANDATE) {
                killAfter("keepalived", "lease", "keep-alive", "7");
            }
            eventually(
                    "no stream is open",
                    () -> scrape().where(series -> series.label("grpc_type").equals("bidi_stream")),
                    streams -> streams.sum("grpc_server_started_total") == streams.sum("grpc_server_handled_total"));
            expect("clients have exited", before);
        }

        private void killAfter(String output, String... arguments) {
            List<String> command = new ArrayList<>(List.of(
                    ExternalTool.ETCDCTL_3_5.path().toString(),
                    "--endpoints=" + cluster.node(0).endpoint()));
            command.addAll(List.of(arguments));
            Path log = cluster.directory().resolve(arguments[0]);
            try (ServerProcess client = ServerProcess.start("etcdctl", command, cluster.directory(), log)) {
                eventually("etcdctl prints " + output, () -> client.logContains(output));
                client.kill9();
            }
        }

        void leaderFreezes() throws Exception {
            ClusterNode leader = cluster.node(cluster.awaitLeader());
            Scrape before = connected();
            leader.process().suspend();
            up.remove(leader);
            awaitElection(before);
            leader.process().resume();
            up.add(leader);
            write(leader);
            expect("a frozen leader is back", connected());
        }

        void followerDiesAndReturns() throws Exception {
            int follower = (cluster.awaitLeader() + 1) % 3;
            kill(cluster.node(follower));
            expect("a follower is dead", scrape(), MEMBER_DOWN);
            cluster.restart(follower);
            up.add(cluster.node(follower));
            write(cluster.node(follower));
            expect("the follower is back", connected());
        }

        void quotaIsReached() throws Exception {
            ClusterNode leader = cluster.node(cluster.awaitLeader());
            Scrape before = scrape();
            int refusals = 0;
            for (int puts = 0; puts < 10_000 && refusals <= puts / 10; puts++) {
                refusals += succeeds(() -> NodeClient.put(leader, "k", "v".repeat(VALUE_BYTES))) ? 0 : 1;
            }
            expect("the quota is reached", before, LOW_SPACE, FAILED_CALLS);
            // The files of etcd's members differ in size, and the largest may be on one that dies.
            tolerated.add(LOW_SPACE);
        }

        void leaderDies() throws Exception {
            ClusterNode leader = cluster.node(cluster.awaitLeader());
            Scrape before = scrape();
            kill(leader);
            awaitElection(before);
            expect("the leader is dead", scrape(), MEMBER_DOWN);
        }

        void secondMemberDies() throws Exception {
            ClusterNode survivor = cluster.node(cluster.awaitLeader());
            kill(up.get(1 - up.indexOf(survivor)));
            Scrape before = scrape();
            DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .build();
            assertThatThrownBy(() -> KVGrpc.newBlockingStub(survivor.channel())
                            .withDeadlineAfter(3, TimeUnit.SECONDS)
                            .deleteRange(delete))
                    .isInstanceOf(StatusRuntimeException.class);
            expect("two are dead", before, MEMBER_DOWN, NO_LEADER, FAILED_CALLS, FAILED_PROPOSALS, SLOW_CALLS);
        }

        /** Kills a node, and waits until all others show that. */
        private void kill(ClusterNode node) throws Exception {
            String id = Long.toHexString(
                    cluster.status(cluster.nodes().indexOf(node)).getHeader().getMemberId());
            Scrape before = scrape();
            node.kill9();
            up.remove(node);
            eventually(cluster.kind() + " shows the loss of " + id, () -> {
                Scrape lost = scrape().where(series -> (series.label("Remote") + series.label("To")).equals(id));
                return lost.sum("etcd_network_active_peers") == 0
                        && lost.since(before).sum("etcd_network_disconnected_peers_total") >= up.size()
                        && lost.since(before).sum("etcd_network_peer_sent_failures_total") > 0;
            });
        }

        /** Waits until the alerts are these, and perhaps some that are tolerated. */
        private void expect(String state, Scrape before, EtcdAlert... expected) throws Exception {
            Set<EtcdAlert> wanted = Set.of(expected);
            eventually(
                    cluster.kind() + ": " + state + ", and the alerts are " + wanted,
                    () -> {
                        Scrape now = scrape();
                        Scrape grown = now.since(before);
                        return Stream.of(EtcdAlert.values())
                                .filter(alert -> wanted.contains(alert) || !tolerated.contains(alert))
                                .filter(alert -> alert.fires(now, grown))
                                .toList();
                    },
                    firing -> Set.copyOf(firing).equals(wanted));
        }

        private void awaitElection(Scrape before) {
            eventually(
                    cluster.kind() + " shows another leader",
                    this::scrape,
                    now -> LEADER_CHANGES.fires(now, now.since(before)));
        }

        private Scrape connected() throws Exception {
            eventually("all are connected", () -> scrape().sum("etcd_network_active_peers") == 6);
            return scrape();
        }

        private Scrape scrape() throws IOException {
            Pause.of(POLL);
            return Scrape.of(up);
        }

        private static void write(ClusterNode node) {
            eventually("a write through " + node, () -> succeeds(() -> NodeClient.put(node, "k", "v")));
        }

        private static boolean succeeds(Runnable call) {
            try {
                call.run();
                return true;
            } catch (StatusRuntimeException failed) {
                assertThat(failed.getStatus().getCode()).isIn(Status.Code.UNAVAILABLE, Status.Code.RESOURCE_EXHAUSTED);
                return false;
            }
        }
    }
}
