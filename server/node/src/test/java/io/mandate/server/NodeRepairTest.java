package io.mandate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.AlarmMember;
import io.mandate.etcdapi.AlarmRequest;
import io.mandate.etcdapi.AlarmType;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.MemberAddRequest;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.StatusRequest;
import io.mandate.etcdapi.StatusResponse;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.HistoryPage;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.identity.UntrustedDisk;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes that start on a damaged data directory, or with flags that do not fit it. */
@Tag("integration")
@Timeout(300)
class NodeRepairTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    private final Map<String, URI> peerUrls = new TreeMap<>();
    private final Map<String, URI> clientUrls = new TreeMap<>();
    private final Map<String, Node> running = new TreeMap<>();

    @BeforeEach
    void choosePorts() throws IOException {
        List<Integer> ports = FreePorts.find(2 * NAMES.size());
        for (int i = 0; i < NAMES.size(); i++) {
            peerUrls.put(NAMES.get(i), URI.create("http://127.0.0.1:" + ports.get(2 * i)));
            clientUrls.put(NAMES.get(i), URI.create("http://127.0.0.1:" + ports.get(2 * i + 1)));
        }
    }

    @AfterEach
    void stopAll() {
        running.values().forEach(Node::close);
        running.clear();
    }

    private NodeOptions.Builder alone(String name) {
        return NodeOptions.builder(name, directory.resolve(name))
                .listenClientUrls(List.of(Objects.requireNonNull(clientUrls.get(name))))
                .listenPeerUrl(Objects.requireNonNull(peerUrls.get(name)));
    }

    private NodeOptions.Builder member(String name) {
        return alone(name).initialCluster(peerUrls);
    }

    private Node start(NodeOptions.Builder builder) throws IOException {
        NodeOptions options = builder.build();
        Node node = Node.start(options);
        running.put(options.name(), node);
        return node;
    }

    private void stop(String name) {
        Objects.requireNonNull(running.remove(name)).close();
    }

    /** Repeats a call while leaders change. */
    private <T> T call(String name, Function<ManagedChannel, T> call) {
        URI url = Objects.requireNonNull(clientUrls.get(name));
        ManagedChannel channel = ManagedChannelBuilder.forAddress(url.getHost(), url.getPort())
                .usePlaintext()
                .proxyDetector(address -> null)
                .build();
        try {
            return Eventually.eventually("an answer of " + name, () -> attempt(call, channel), Optional::isPresent)
                    .orElseThrow();
        } finally {
            channel.shutdownNow();
        }
    }

    private static <T> Optional<T> attempt(Function<ManagedChannel, T> call, ManagedChannel channel) {
        try {
            return Optional.of(call.apply(channel));
        } catch (StatusRuntimeException failed) {
            return Optional.empty();
        }
    }

    private RangeResponse read(String name) {
        return call(
                name,
                channel -> KVGrpc.newBlockingStub(channel)
                        .range(RangeRequest.newBuilder().setKey(KEY).build()));
    }

    private void startClusterWithAKey() throws Exception {
        for (String name : NAMES) {
            start(member(name));
        }
        for (Node node : running.values()) {
            node.ready().get(60, TimeUnit.SECONDS);
        }
        call(
                "n1",
                channel -> KVGrpc.newBlockingStub(channel)
                        .put(PutRequest.newBuilder().setKey(KEY).build()));
    }

    private static void flip(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[20] ^= 1;
        Files.write(file, bytes);
    }

    private interface Damage {
        void to(Path data) throws IOException;
    }

    private void assertRepaired(Damage damage, NodeOptions.Builder flags) throws Exception {
        long before = read("n3").getHeader().getMemberId();
        stop("n3");
        Path data = directory.resolve("n3");
        damage.to(data);
        start(flags).ready().get(60, TimeUnit.SECONDS);
        RangeResponse repaired = read("n3");
        assertThat(repaired.getCount()).isEqualTo(1);
        assertThat(repaired.getHeader().getMemberId()).isNotEqualTo(before);
        assertThat(data.resolve("damaged.1/log")).isNotEmptyDirectory();
    }

    private List<AlarmMember> alarms(String name) {
        return call(
                name,
                channel -> MaintenanceGrpc.newBlockingStub(channel)
                        .alarm(AlarmRequest.getDefaultInstance())
                        .getAlarmsList());
    }

    @Test
    void aMemberWhoseMemoryDiffersStopsWhileTheOthersGoOnAndIsRepairedAtItsNextStart() throws Exception {
        startClusterWithAKey();
        PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(KEY).build();
        call("n1", channel -> KVGrpc.newBlockingStub(channel).put(put));
        long oddId = read("n3").getHeader().getMemberId();
        Node odd = Objects.requireNonNull(running.get("n3"));
        HistoryPage history = odd.replicas().get(0).keyspace().history(1, KeyRange.ALL, 100);
        List<Event> events = ((HistoryPage.Events) history).events();
        events.getLast().keyValue().value().sharedArray()[0] ^= 1;

        stop("n1");
        start(member("n1"));

        assertThat(odd.failure().get(60, TimeUnit.SECONDS)).contains("differ from those of the majority");
        Eventually.eventually("the alarm", () -> alarms("n2"), raised -> !raised.isEmpty());
        assertThat(alarms("n2"))
                .containsExactly(AlarmMember.newBuilder()
                        .setMemberID(oddId)
                        .setAlarm(AlarmType.CORRUPT)
                        .build());
        call("n2", channel -> KVGrpc.newBlockingStub(channel).put(put));
        assertRepairedFrom(oddId, member("n3"));
        Eventually.eventually("the end of the alarm", () -> alarms("n2"), List::isEmpty);
    }

    private void assertRepairedFrom(long oldId, NodeOptions.Builder flags) throws Exception {
        stop("n3");
        start(flags).ready().get(60, TimeUnit.SECONDS);
        RangeResponse repaired = read("n3");
        assertThat(repaired.getKvs(0).getValue()).isEqualTo(KEY);
        assertThat(repaired.getHeader().getMemberId()).isNotEqualTo(oldId);
    }

    @Test
    void aMemberWithADamagedLogIsRepairedAndKeepsItsNewId() throws Exception {
        startClusterWithAKey();
        assertRepaired(data -> flip(data.resolve("log/0000000000000001.log")), member("n3"));
        long id = read("n3").getHeader().getMemberId();
        stop("n3");
        start(member("n3"));
        assertThat(read("n3").getHeader().getMemberId()).isEqualTo(id);
        assertThat(repairs("n3")).containsExactly("{kind=\"damaged_disk\"} 1");
        assertThat(repairs("n1")).isEmpty();
    }

    @Test
    void anEmptyDiskThatReplacesAMemberShowsAsARepairButThatOfAnAddedMemberDoesNot() throws Exception {
        startClusterWithAKey();
        stop("n3");
        Files.move(directory.resolve("n3"), directory.resolve("lost"));
        start(member("n3").joinExisting(true)).ready().get(60, TimeUnit.SECONDS);
        assertThat(repairs("n3")).containsExactly("{kind=\"empty_disk\"} 1");

        List<Integer> ports = FreePorts.find(2);
        peerUrls.put("n4", URI.create("http://127.0.0.1:" + ports.get(0)));
        clientUrls.put("n4", URI.create("http://127.0.0.1:" + ports.get(1)));
        MemberAddRequest add = MemberAddRequest.newBuilder()
                .addPeerURLs(String.valueOf(peerUrls.get("n4")))
                .build();
        call("n1", channel -> ClusterGrpc.newBlockingStub(channel).memberAdd(add));
        start(member("n4").joinExisting(true));
        assertThat(repairs("n4")).isEmpty();
    }

    /** The labels and counts of a node's repairs. That of a stall is left out: a busy machine may cause one. */
    private List<String> repairs(String name) throws IOException {
        try (InputStream page = Objects.requireNonNull(clientUrls.get(name))
                .resolve("/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.matches("mandate_repairs_total.* [1-9]") && !line.contains("gave_way"))
                    .map(line -> line.substring(line.indexOf('{')))
                    .toList();
        }
    }

    @Test
    @Tag("slow")
    void everyFileIsRepairedWhateverTheFlagsSay() throws Exception {
        startClusterWithAKey();
        assertRepaired(data -> flip(data.resolve("identity")), alone("n3"));
        assertRepaired(data -> flip(data.resolve("members")), alone("n3"));
        assertRepaired(
                data -> Files.delete(data.resolve("identity")), member("n3").joinExisting(true));
        assertRepaired(data -> UntrustedDisk.mark(data, "its hash differs"), member("n3"));
        assertThat(directory.resolve("n3/untrusted")).doesNotExist();
    }

    @Test
    void theOnlyMemberNamesTheFileAndTheRestore() throws Exception {
        start(alone("n1")).ready().get(60, TimeUnit.SECONDS);
        stop("n1");
        Path identity = directory.resolve("n1/identity");
        flip(identity);
        byte[] damaged = Files.readAllBytes(identity);
        assertThatThrownBy(() -> start(alone("n1")))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContainingAll(identity + " is damaged", "--force-new-cluster", "mandate snapshot restore");
        assertThat(identity).hasBinaryContent(damaged);
    }

    @Test
    void theOnlyMemberIsSalvagedByTheFlagButNotByOneThatIsLeftOver() throws Exception {
        start(alone("n1")).ready().get(60, TimeUnit.SECONDS);
        call(
                "n1",
                channel -> KVGrpc.newBlockingStub(channel)
                        .put(PutRequest.newBuilder().setKey(KEY).build()));
        for (boolean leftOver : List.of(false, true)) {
            long revision = read("n1").getHeader().getRevision();
            stop("n1");
            Files.delete(directory.resolve("n1/members"));
            if (leftOver) {
                assertThatThrownBy(() -> start(alone("n1").forceNewCluster(true)))
                        .hasMessageContainingAll("members is missing", "once without the flag");
            }
            assertThatThrownBy(() -> start(alone("n1"))).hasMessageContaining("--force-new-cluster");
            start(alone("n1").forceNewCluster(true)).ready().get(60, TimeUnit.SECONDS);
            assertThat(read("n1").getCount()).isEqualTo(1);
            assertThat(read("n1").getHeader().getRevision()).isGreaterThan(revision);
        }
    }

    @Test
    void aFlagThatIsLeftOverDoesNotKeepTheOthersFromRepairingAMember() throws Exception {
        startClusterWithAKey();
        Path oldest = directory.resolve("n3/damaged.3");
        for (int copy = 1; copy <= 2; copy++) {
            Files.createDirectory(directory.resolve("n3/damaged." + copy));
        }
        Files.createFile(directory.resolve("n3/forced"));
        assertRepaired(data -> flip(data.resolve("members")), member("n3").forceNewCluster(true));
        Eventually.eventually("the deletion of the oldest copy", () -> !Files.exists(oldest));
    }

    @Test
    void aClusterOfOneDoesNotStartWithTheFlagsOfThreeUnlessItWasForced() throws Exception {
        start(alone("n1")).ready().get(60, TimeUnit.SECONDS);
        stop("n1");
        for (boolean existing : List.of(false, true)) {
            assertThatThrownBy(() -> start(member("n1").joinExisting(existing)))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContainingAll("a store of its own", "mandate member add");
        }
        for (boolean forced : List.of(true, false, false)) {
            start(member("n1").forceNewCluster(forced)).ready().get(60, TimeUnit.SECONDS);
            stop("n1");
        }
    }

    @Test
    void aRestartedSurvivorSaysThatItHasMoreThanItsRevisionShows() throws Exception {
        startClusterWithAKey();
        read("n3");
        Function<ManagedChannel, StatusResponse> status =
                channel -> MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
        StatusResponse before = call("n3", status);
        assertThat(before.getErrorsList()).isEmpty();
        stopAll();
        start(member("n3"));
        assertThat(call("n3", status).getErrorsList())
                .filteredOn(error -> error.startsWith("revision unknown"))
                .map(error -> Long.parseLong(error.replaceAll("\\D", "")))
                .singleElement()
                .matches(logged -> logged >= before.getRaftAppliedIndex());
    }
}
