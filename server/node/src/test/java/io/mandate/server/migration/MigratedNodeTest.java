package io.mandate.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.mandate.etcdapi.AlarmMember;
import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.AlarmType;
import io.mandate.etcdapi.HashKVRequest;
import io.mandate.etcdapi.HashKVResponse;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.LeaseTimeToLiveResponse;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.HashKv;
import io.mandate.keyspace.api.Lease;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.server.backup.BackupFile;
import io.mandate.server.backup.Restore;
import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.RaftSettings;
import java.io.IOException;
import java.io.Reader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node on the files of 5c16062 answers as the node that wrote them did. */
@Tag("integration")
@Timeout(120)
class MigratedNodeTest {
    @TempDir
    Path directory;

    private final Properties answers = new Properties();
    private final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeEach
    void unpack() throws IOException {
        try (Reader file =
                Files.newBufferedReader(Fixtures.unpack("node", directory).resolve("answers.properties"))) {
            answers.load(file);
        }
    }

    @AfterEach
    void closeChannels() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private long answer(String name) {
        return Long.parseLong(answers.getProperty(name));
    }

    private static URI freeUrl() throws IOException {
        return URI.create("http://127.0.0.1:" + FreePorts.one());
    }

    private NodeOptions.Builder options(String dataDirectory, int groups) throws IOException {
        return NodeOptions.builder("n1", directory.resolve(dataDirectory))
                .listenClientUrls(List.of(freeUrl()))
                .listenPeerUrl(freeUrl())
                .initialCluster(Map.of("n1", Fixtures.peerUrl(1)))
                .raft(RaftSettings.ofGroups(groups));
    }

    private Channel with(Node node, String name, Object value) throws Exception {
        node.ready().get();
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("mandate-" + name, Metadata.ASCII_STRING_MARSHALLER), value.toString());
        ManagedChannel channel = node.inProcess().channel();
        channels.add(channel);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private static long put(Channel channel) {
        return KVGrpc.newBlockingStub(channel)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("new"))
                        .build())
                .getHeader()
                .getRevision();
    }

    private void assertHasAllKeys(Node node, int group) throws Exception {
        ByteString all = ByteString.fromHex("00");
        RangeResponse before = RangeResponse.parseFrom(Files.readAllBytes(directory.resolve("range." + group)));
        RangeResponse now = KVGrpc.newBlockingStub(with(node, "group", group))
                .range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build());
        assertThat(now.getKvsList()).isNotEmpty().containsAll(before.getKvsList());
    }

    @Test
    void keysHistoryAndIdsStayInAllGroupsAlsoAfterAnotherStart() throws Exception {
        for (int start = 0; start < 2; start++) {
            // Where a node was replaced once, this flag is often still in its settings.
            try (Node node = Node.start(options("n1", 2).joinExisting(true).build())) {
                for (int group = 0; group < 2; group++) {
                    assertHasAllKeys(node, group);
                    HashKVResponse hash = MaintenanceGrpc.newBlockingStub(with(node, "group", group))
                            .hashKV(HashKVRequest.getDefaultInstance());
                    assertThat((long) hash.getHash()).isEqualTo(answer("hash." + group));
                    assertThat(hash.getCompactRevision()).isEqualTo(answer("compacted." + group));
                    assertThat(hash.getHeader().getRevision()).isEqualTo(answer("revision." + group));
                    assertThat(hash.getHeader().getRaftTerm()).isGreaterThan(answer("term." + group));
                    assertThat(hash.getHeader().getClusterId()).isEqualTo(answer("cluster"));
                    assertThat(hash.getHeader().getMemberId()).isEqualTo(answer("member"));
                }
            }
        }
    }

    @Test
    void leasesAlarmsAndTheAnswersToRequestsStayAndRevisionsGoOn() throws Exception {
        try (Node node = Node.start(options("n1", 2).build())) {
            Channel channel = with(node, "group", 0);
            assertLease(channel, 0xabc, 3600, "held/a");
            assertLease(channel, 0xdef, 7200, "held/d");

            AlarmRequest.Builder alarm =
                    AlarmRequest.newBuilder().setAlarm(AlarmType.NOSPACE).setMemberID(answer("member"));
            var maintenance = MaintenanceGrpc.newBlockingStub(channel);
            assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
                    .extracting(AlarmMember::getAlarm)
                    .containsExactly(AlarmType.NOSPACE);
            assertThat(maintenance
                            .alarm(alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                    .build())
                            .getAlarmsList())
                    .hasSize(1);

            assertThat(put(with(node, "request-id", "abc/1"))).isEqualTo(answer("request.1"));
            assertThat(put(with(node, "request-id", "abc/2"))).isEqualTo(answer("request.2"));
            assertThat(put(with(node, "request-id", "abc/3"))).isEqualTo(answer("revision.0") + 1);
        }
    }

    private static void assertLease(Channel channel, long id, long ttlSeconds, String key) {
        LeaseTimeToLiveResponse lease = LeaseGrpc.newBlockingStub(channel)
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                        .setID(id)
                        .setKeys(true)
                        .build());
        assertThat(lease.getGrantedTTL()).isEqualTo(ttlSeconds);
        assertThat(lease.getKeysList()).containsExactly(ByteString.copyFromUtf8(key));
    }

    /** The node only has to get past its migration: whether the fixture's port is free does not matter. */
    @Test
    void aLoneNodeMayHaveHadTheIdsOfItsListenUrl() throws Exception {
        NodeOptions dev = options("n1", 2)
                .listenPeerUrl(Fixtures.peerUrl(1))
                .initialCluster(Map.of("n1", URI.create("http://127.0.0.1:2380")))
                .build();
        try {
            Node.start(dev).close();
        } catch (IOException portInUse) {
            assertThat(portInUse).hasMessageContaining("cannot listen for peers");
        }
        try (Node node = Node.start(options("n1", 2).build())) {
            assertThat(directory.resolve("n1/groups")).doesNotExist();
            assertHasAllKeys(node, 0);
        }
    }

    @Test
    void aNewClusterCanBeForcedFromAnOldDirectory() throws Exception {
        try (Node node = Node.start(options("n1", 2).forceNewCluster(true).build())) {
            assertHasAllKeys(node, 1);
            assertThat(put(with(node, "group", 0))).isGreaterThan(answer("revision.0"));
        }
    }

    @Test
    void aBackupIsReadWhole() throws IOException {
        BackupFile backup = BackupFile.open(directory.resolve("backup"));
        List<Keyspace> groups = new ArrayList<>();
        backup.forEachGroup((keyspace, group) -> groups.add(keyspace));
        assertThat(groups).hasSize(backup.groups()).hasSize(1);
        assertThat(List.of(backup.takenText(), backup.clusterText())).containsOnly("unknown");
        long revision = answer("revision.0");
        assertThat(groups.get(0).hashKv(0))
                .isEqualTo(new HashKv.Hashed((int) answer("hash.0"), answer("compacted.0"), revision, revision));
        assertThat(groups.get(0).leases()).extracting(Lease::id).containsExactlyInAnyOrder(0xabcL, 0xdefL);
    }

    @Test
    void aRestoredBackupHasAllKeysAndItsTokensGoOnAboveTheOldOnes() throws Exception {
        Restore.fromBackup(
                BackupFile.open(directory.resolve("backup")),
                new RestorePlan(RestorePlan.BY_CLOCK, false, true),
                new InitialCluster("n1", Map.of("n1", Fixtures.peerUrl(1)), Fixtures.TOKEN)
                        .stopped(directory.resolve("restored"), 1),
                read -> {});
        try (Node node = Node.start(options("restored", 1).build())) {
            assertHasAllKeys(node, 0);
            assertThat(put(with(node, "group", 0))).isGreaterThan(answer("revision.0") + 1_000_000);
        }
    }

    @Test
    void aDamagedBackupIsRefused() throws IOException {
        Fixtures.flipBit(directory.resolve("backup"), 100);
        assertThatThrownBy(() -> BackupFile.open(directory.resolve("backup")))
                .hasMessageContaining("damaged or incomplete");
    }

    /** The other member is silent to this node's hello, and sends its own, as a node of 5c16062 does. */
    @Test
    void anEmptyNodeDoesNotBeginAClusterBesideAnUnmigratedMember() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket old = new ServerSocket(0, 1, loopback)) {
            URI own = freeUrl();
            Map<String, URI> urls = Map.of("n1", own, "n2", URI.create("http://127.0.0.1:" + old.getLocalPort()));
            var other = new InitialCluster("n2", urls, Fixtures.TOKEN).stopped(directory, 1);
            byte[] hello = HexFormat.of()
                    .parseHex("00000033" + "0100" + "0000000000000000" + "4d4e4454" + "0002"
                            + "%016x%016x".formatted(other.clusterId(), other.memberId())
                            + "0001" + "00000000000000010000000000000002" + "00");
            FutureTask<byte[]> reply = new FutureTask<>(() -> {
                Socket incoming = old.accept();
                try (incoming;
                        Socket outgoing = new Socket(loopback, own.getPort())) {
                    outgoing.getOutputStream().write(hello);
                    return outgoing.getInputStream().readAllBytes();
                }
            });
            new Thread(reply).start();
            NodeOptions empty =
                    options("empty", 1).listenPeerUrl(own).initialCluster(urls).build();
            assertThatThrownBy(() -> Node.start(empty).close())
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContaining("speaks peer protocol 2 or an older one");
            assertThat(reply.get()).asString().contains("speaks peer protocol 2 or an older one", "stop all nodes");
            assertThat(Fixtures.contents(directory.resolve("empty"))).containsOnlyKeys("lock");
        }
    }
}
