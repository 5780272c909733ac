package io.mandate.verify.faults;

import static io.mandate.verify.faults.RequestsAtTheirLimits.END_OF_KEYS;
import static io.mandate.verify.faults.RequestsAtTheirLimits.FIRST_KEY;
import static io.mandate.verify.faults.RequestsAtTheirLimits.LARGEST;
import static io.mandate.verify.faults.RequestsAtTheirLimits.LEASE;
import static io.mandate.verify.faults.RequestsAtTheirLimits.OPERATIONS_MAX;
import static io.mandate.verify.faults.RequestsAtTheirLimits.key;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.AlarmMember;
import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.NodeClient;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No request within the stated limits ends a node, and what a node could serve it can load: three nodes with a full
 * store get every kind of request at its limit, from many clients at once, of which some read nothing.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class FullStoreTest {

    private static final String NO_SPACE = "database space exceeded";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * gRPC holds an answer in direct memory until it is complete, and this JVM has 4 GB of that. So only some clients
     * read the whole store, each of which needs less than a node's heap.
     */
    private static final int WHOLE_READS_MEGABYTES = 3 << 10;

    /** A small heap that is three quarters full has no room for the copies of a largest value. */
    private static final ByteString OVERWRITTEN = LARGEST.substring(0, 128 << 10);

    enum Values {
        SMALLEST(ByteString.EMPTY, OPERATIONS_MAX),
        LARGEST_ALLOWED(LARGEST, 1);

        @SuppressWarnings("ImmutableEnumChecker") // A ByteString is immutable.
        final ByteString value;

        final int perRequest;

        Values(ByteString value, int perRequest) {
            this.value = value;
            this.perRequest = perRequest;
        }
    }

    @TempDir
    Path directory;

    private int deletions;

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void withAHeapOf64Megabytes(Values values) throws Exception {
        run(values, 64, 3, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void withAHeapOfOneGigabyte(Values values) throws Exception {
        run(values, 1_024, 16, "-XX:+UseG1GC", "-XX:G1HeapRegionSize=4m");
    }

    /** As a node that is embedded: the regions have the JVM's default size, and the largest value takes two. */
    @Tag("long")
    @Test
    void withSmallRegions() throws Exception {
        run(Values.LARGEST_ALLOWED, 256, 6, "-XX:+UseG1GC", "-XX:G1HeapRegionSize=1m");
    }

    private void run(Values values, int heapMegabytes, int clientsPerNode, String collector, String tuning)
            throws Exception {
        ServerBinary binary =
                ServerBinary.mandate("-Xmx" + heapMegabytes + "m", collector, tuning, "-XX:+ExitOnOutOfMemoryError");
        try (ProcessCluster cluster = ProcessCluster.of(
                        binary, 3, directory, "--snapshot-count", "10", "--election-timeout", "5000")
                .start()) {
            try {
                exercise(cluster, values, heapMegabytes, clientsPerNode);
            } catch (StatusRuntimeException failed) {
                throw new AssertionError(cluster.logTails(), failed);
            }
        }
    }

    private void exercise(ProcessCluster cluster, Values values, int heapMegabytes, int clientsPerNode)
            throws Exception {
        int leader = cluster.awaitLeader();
        ClusterNode node = cluster.node(leader);
        int lagging = (leader + 1) % 3;
        LeaseGrpc.newBlockingStub(node.channel())
                .leaseGrant(LeaseGrantRequest.newBuilder()
                        .setID(LEASE)
                        .setTTL(3_600)
                        .build());
        for (int i = 0; i < 4; i++) {
            NodeClient.put(node, "spare" + i, "");
        }
        int keys = fill(cluster, node, values, 0);
        assertThat(cluster.status(leader).getDbSize()).isGreaterThan((heapMegabytes * 35L / 100) << 20);

        // The member has a full store when it leaves, and needs another one when it comes back.
        count(cluster, cluster.node(lagging));
        cluster.node(lagging).kill9();
        delete(cluster, node, key(keys / 4));
        makeRoom(cluster, node);
        shortenLogs(cluster, node);
        fill(cluster, node, values, keys);
        cluster.node(lagging).launch().awaitReadyLine(TIMEOUT);
        assertThat(count(cluster, cluster.node(lagging)).getCount())
                .isEqualTo(count(cluster, node).getCount());
        assertThat(cluster.node(lagging).process().log()).contains("snapshot-installed");

        delete(cluster, node, key(keys / 2));
        long fromRevision = makeRoom(cluster, node);
        List<RequestsAtTheirLimits> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 3 * clientsPerNode; i++) {
                clients.add(new RequestsAtTheirLimits(
                        cluster, cluster.node(i % 3), i < WHOLE_READS_MEGABYTES / heapMegabytes));
            }
            load(cluster, clients, fromRevision);
            fill(cluster, node, values, 2 * keys);
            delete(cluster, node, END_OF_KEYS);
            cluster.nodes().forEach(each -> count(cluster, each));
            assertThatAllLive(cluster);
        } finally {
            for (RequestsAtTheirLimits client : clients) {
                client.close();
            }
        }

        node.kill9();
        node.launch().awaitReadyLine(TIMEOUT);
        assertThat(count(cluster, node).getCount()).isZero();
        makeRoom(cluster, node);
        assertThat(put(cluster, node, values, 0)).isTrue();
        assertThatAllLive(cluster);
    }

    private static void load(ProcessCluster cluster, List<RequestsAtTheirLimits> clients, long fromRevision)
            throws Exception {
        for (RequestsAtTheirLimits client : clients) {
            client.beginSlowReaders(fromRevision);
            client.beginReads();
            client.beginWrites();
        }
        Map<Status.Code, Integer> ends = new TreeMap<>();
        for (RequestsAtTheirLimits client : clients) {
            for (Status end : client.awaitAnswers()) {
                if (ends.merge(meaning(end), 1, Integer::sum) == 1) {
                    System.out.println("the first call to end with " + meaning(end) + ": " + end);
                }
            }
        }
        System.out.println("calls at their limits have ended with " + ends);
        assertThatAllLive(cluster);
        assertThat(ends)
                .containsKeys(Status.Code.OK, Status.Code.RESOURCE_EXHAUSTED)
                .doesNotContainKeys(Status.Code.INTERNAL, Status.Code.UNKNOWN, Status.Code.DEADLINE_EXCEEDED);
    }

    /** "Too many requests" is a refusal. It has the code of an exception, UNKNOWN, because it has that code in etcd. */
    private static Status.Code meaning(Status end) {
        return String.valueOf(end.getDescription()).startsWith("etcdserver: too many requests")
                ? Status.Code.RESOURCE_EXHAUSTED
                : end.getCode();
    }

    /** A lack of direct memory does not end the JVM, and shows only in the log. */
    private static void assertThatAllLive(ProcessCluster cluster) {
        for (ClusterNode node : cluster.nodes()) {
            assertThat(node.isRunning() && !node.process().log().matches("(?s).*OutOf(Direct)?Memory.*"))
                    .as(() -> node.process().logTail())
                    .isTrue();
        }
    }

    /** Overwrites a key until the nodes that run have saved two more snapshots, and their logs begin later. */
    private static void shortenLogs(ProcessCluster cluster, ClusterNode node) {
        List<ClusterNode> running =
                cluster.nodes().stream().filter(ClusterNode::isRunning).toList();
        long before = running.stream().mapToLong(FullStoreTest::snapshots).max().orElseThrow();
        while (running.stream().anyMatch(each -> snapshots(each) < before + 2)) {
            if (!put(cluster, node, OVERWRITTEN, 1, 0)) {
                makeRoom(cluster, node);
                assertThat(put(cluster, node, OVERWRITTEN, 1, 0))
                        .as("a write after the remedy")
                        .isTrue();
            }
        }
    }

    private static long snapshots(ClusterNode node) {
        return node.process()
                .log()
                .lines()
                .filter(line -> line.contains("snapshot-saved"))
                .count();
    }

    /** Writes new keys until the store is full; returns their number. */
    private static int fill(ProcessCluster cluster, ClusterNode node, Values values, int first) {
        int keys = 0;
        while (put(cluster, node, values, first + keys)) {
            keys += values.perRequest;
        }
        return keys;
    }

    private static boolean put(ProcessCluster cluster, ClusterNode node, Values values, int first) {
        return put(cluster, node, values.value, values.perRequest, first);
    }

    private static boolean put(ProcessCluster cluster, ClusterNode node, ByteString value, int count, int first) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            puts.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(
                            PutRequest.newBuilder().setKey(key(first + i)).setValue(value)));
        }
        try {
            retried(cluster, () -> kv(node).txn(puts.build()));
            return true;
        } catch (StatusRuntimeException refused) {
            if (isFull(refused)) {
                return false;
            }
            throw refused;
        }
    }

    private static boolean isFull(StatusRuntimeException refused) {
        return String.valueOf(refused.getMessage()).contains(NO_SPACE);
    }

    private void delete(ProcessCluster cluster, ClusterNode node, ByteString end) {
        retried(
                cluster,
                () -> kv(node).deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(FIRST_KEY)
                        .setRangeEnd(end)
                        .build()));
        // A compaction keeps the tombstones of its own revision, so a later revision is needed.
        retried(
                cluster,
                () -> kv(node).deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("spare" + deletions++))
                        .build()));
    }

    /** Does what the manual says about a full store; returns the revision of the compaction. */
    private static long makeRoom(ProcessCluster cluster, ClusterNode node) {
        MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(node.channel());
        long revision = count(cluster, node).getHeader().getRevision();
        retried(cluster, () -> compact(node, revision));
        // The alarm of a refused write is proposed before the compaction, so it is applied by now.
        for (AlarmMember alarm : retried(cluster, () -> maintenance.alarm(AlarmRequest.getDefaultInstance()))
                .getAlarmsList()) {
            retried(
                    cluster,
                    () -> maintenance.alarm(AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                            .setMemberID(alarm.getMemberID())
                            .setAlarm(alarm.getAlarm())
                            .build()));
        }
        return revision;
    }

    private static long compact(ClusterNode node, long revision) {
        try {
            kv(node).compact(CompactionRequest.newBuilder()
                    .setRevision(revision)
                    .setPhysical(true)
                    .build());
        } catch (StatusRuntimeException refused) {
            // An attempt without an answer may have compacted already.
            if (refused.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
                throw refused;
            }
        }
        return revision;
    }

    private static RangeResponse count(ProcessCluster cluster, ClusterNode node) {
        return retried(
                cluster,
                () -> kv(node).range(RangeRequest.newBuilder()
                        .setKey(FIRST_KEY)
                        .setRangeEnd(END_OF_KEYS)
                        .setCountOnly(true)
                        .build()));
    }

    private static KVGrpc.KVBlockingStub kv(ClusterNode node) {
        return KVGrpc.newBlockingStub(node.channel()).withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** A node under this load may refuse for a while, or lose its leadership, but it must not end. */
    private static <T> T retried(ProcessCluster cluster, Supplier<T> request) {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return request.get();
            } catch (StatusRuntimeException refused) {
                boolean hasEnded =
                        cluster.nodes().stream().anyMatch(node -> node.process().logContains("OutOfMemory"));
                if (isFull(refused) || hasEnded || System.nanoTime() - deadlineNanos > 0) {
                    throw refused;
                }
                cluster.nodes().forEach(node -> node.channel().resetConnectBackoff());
                Pause.of(Duration.ofMillis(100));
            }
        }
    }
}
