package io.mandate.server.etcd;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.etcd.EtcdApiFixture.bytes;
import static io.mandate.server.etcd.EtcdApiFixture.operation;
import static io.mandate.server.etcd.EtcdApiFixture.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.Event;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseLeasesRequest;
import io.mandate.etcdapi.LeaseStatus;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.LeaseTimeToLiveResponse;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.http.port.ClientPort;
import io.mandate.server.memory.MemoryBudget;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What fits into a store can be read in one request, by every protocol. A node with a heap of 32 MB must answer as one
 * whose heap is so large that it builds the same answers whole.
 */
@Timeout(120)
class LongAnswersTest {
    private static final MemoryBudget SMALL = MemoryBudget.ofHeap(32L << 20);
    private static final int VALUES = 30;
    private static final int VALUE_BYTES = 100_000;
    private static final RangeRequest ALL = range("k", "l");
    private static final DeleteRangeRequest DELETE_ALL = DeleteRangeRequest.newBuilder()
            .setKey(bytes("k"))
            .setRangeEnd(bytes("l"))
            .build();
    private static final WatchCreateRequest WATCH_ALL =
            WatchClient.watching("k").setRangeEnd(bytes("l")).setPrevKv(true).build();
    private static final JsonFormat.Printer JSON =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private final EtcdApiFixture small = EtcdApiFixture.withMemory(SMALL);
    private final EtcdApiFixture large = new EtcdApiFixture();
    private final Keyspace keyspace = small.replica.keyspace();
    private final ClientPort port;
    private final InetSocketAddress address;
    private final ManagedChannel network;

    LongAnswersTest() throws IOException {
        port = ClientPort.start(
                List.of(new ClientPort.Address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), true, null)),
                new ClientPort.Content(
                        small.api.services(),
                        true,
                        small.replicas,
                        small.metrics,
                        small.api.messageBytesMax(),
                        "3.5.30",
                        "1.2.3",
                        Set.of(),
                        small.refusals,
                        small.api::answersWait,
                        false));
        address = (InetSocketAddress) port.addresses().get(0);
        network = NettyChannelBuilder.forAddress(address)
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        putValues(0, VALUES);
    }

    @AfterEach
    void close() {
        network.shutdownNow();
        port.close();
        small.close();
        large.close();
    }

    private void apply(Command command) {
        small.replica.apply(Request.of(command));
        large.replica.apply(Request.of(command));
    }

    private void putValues(int from, int to) {
        for (int number = from; number < to; number++) {
            byte[] value = new byte[VALUE_BYTES];
            new Random(number).nextBytes(value);
            apply(TxnOperation.Put.of(Bytes.utf8("k" + number), Bytes.owning(value)));
        }
    }

    private InputStream post(String path, Message request) throws IOException, InterruptedException {
        HttpResponse<InputStream> response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + address.getPort() + "/v3/" + path))
                                .POST(HttpRequest.BodyPublishers.ofString(JSON.print(request)))
                                .build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }

    private String json(String path, Message request) throws IOException, InterruptedException {
        try (InputStream body = post(path, request)) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** A failure must not print megabytes. */
    private static void assertSame(String what, Object actual, Object expected) {
        assertThat(actual.equals(expected)).as("%s is as expected", what).isTrue();
    }

    private void assertThatEveryProtocolReads(RangeRequest request) throws Exception {
        RangeResponse whole = large.kv().range(request);
        assertSame("gRPC", KVGrpc.newBlockingStub(network).range(request), whole);
        assertSame("the answer in the JVM", small.kv().range(request), whole);
        assertSame("JSON", json("kv/range", request), JSON.print(whole));
    }

    private void awaitNoPins() {
        eventually("the end of all pins", () -> keyspace.pins().isEmpty());
    }

    @Test
    void aRangeIsReadWithALimitSortedAndAtAnOldRevision() throws Exception {
        long revision = keyspace.revision();
        apply(TxnOperation.Put.of(Bytes.utf8("k0"), Bytes.EMPTY));

        assertThatEveryProtocolReads(ALL.toBuilder().setLimit(VALUES - 1).build());
        assertThatEveryProtocolReads(ALL.toBuilder()
                .setRevision(revision)
                .setSortTarget(RangeRequest.SortTarget.VALUE)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .build());
        awaitNoPins();
    }

    @Test
    void manyKeysAreReadWithoutTheirValues() throws Exception {
        IntStream.range(0, 15_000).forEach(n -> apply(TxnOperation.Put.of(Bytes.utf8("k-" + n), Bytes.EMPTY)));

        assertThatEveryProtocolReads(ALL.toBuilder().setKeysOnly(true).build());
    }

    @Test
    void aTransactionIsReadWithItsNestedAndEmptyRanges() throws Exception {
        TxnRequest nested = TxnRequest.newBuilder().addSuccess(operation(ALL)).build();
        TxnRequest request = TxnRequest.newBuilder()
                .addSuccess(operation(range("absent")))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(TxnRequest.getDefaultInstance()))
                .build();

        Message whole = large.kv().txn(request);
        assertSame("gRPC", KVGrpc.newBlockingStub(network).txn(request), whole);
        assertSame("the answer in the JVM", small.kv().txn(request), whole);
        assertSame("JSON", json("kv/txn", request), JSON.print(whole));
    }

    @Test
    void theAnswerToAWriteArrivesInJsonWheneverItDoesInGrpc() throws Exception {
        DeleteRangeRequest request =
                DELETE_ALL.toBuilder().setRangeEnd(bytes("k2")).setPrevKv(true).build();

        assertSame(
                "JSON", json("kv/deleterange", request), JSON.print(large.kv().deleteRange(request)));
    }

    @Test
    void allLeasesAreListedInTheOrderOfTheirGrants() throws Exception {
        List<Long> ids = LongStream.range(0, 35_000).mapToObj(n -> 35_000 - n).toList();
        ids.forEach(id -> small.replica.apply(Request.of(new Command.LeaseGrant(id, 600_000))));
        LeaseLeasesRequest request = LeaseLeasesRequest.getDefaultInstance();

        for (Channel channel : List.of(network, small.channel)) {
            List<LeaseStatus> leases =
                    LeaseGrpc.newBlockingStub(channel).leaseLeases(request).getLeasesList();
            assertSame("the list", leases.stream().map(LeaseStatus::getID).toList(), ids);
        }
    }

    @Test
    void allKeysOfALeaseAreListed() throws Exception {
        apply(new Command.LeaseGrant(1, 600_000));
        for (int number = 0; number < VALUES; number++) {
            Bytes key = Bytes.utf8(number + "k".repeat(VALUE_BYTES));
            apply(new TxnOperation.Put(key, Bytes.EMPTY, 1, false, false, false));
        }
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(1).setKeys(true).build();

        LeaseTimeToLiveResponse.Builder parsed = LeaseTimeToLiveResponse.newBuilder();
        JsonFormat.parser().merge(json("lease/timetolive", request), parsed);
        LeaseTimeToLiveResponse received = LeaseGrpc.newBlockingStub(network).leaseTimeToLive(request);

        Object whole = large.lease().leaseTimeToLive(request).getKeysList();
        assertSame("gRPC", received.getKeysList(), whole);
        assertSame("JSON", parsed.getKeysList(), whole);
    }

    @Test
    void aWatcherGetsALargeRevisionWholeOrInFragmentsAndThenTheNext() throws Exception {
        WatchClient reference = new WatchClient(WatchGrpc.newStub(large.channel)).created(WATCH_ALL.toBuilder());
        WatchClient whole = new WatchClient(WatchGrpc.newStub(network)).created(WATCH_ALL.toBuilder());
        WatchClient inFragments = new WatchClient(WatchGrpc.newStub(network))
                .created(WATCH_ALL.toBuilder().setFragment(true));
        WatchRequest create =
                WatchRequest.newBuilder().setCreateRequest(WATCH_ALL).build();
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(post("watch", create), StandardCharsets.UTF_8))) {
            assertThat(lines.readLine()).contains("created");

            large.kv().deleteRange(DELETE_ALL);
            small.kv().deleteRange(DELETE_ALL);

            WatchResponse expected = reference.next();
            assertSame("the message", whole.next(), expected);
            assertSame("JSON", lines.readLine(), "{\"result\":" + JSON.print(expected) + "}");
            List<Event> events = new ArrayList<>();
            WatchResponse fragment;
            do {
                fragment = inFragments.next();
                assertThat(fragment.getSerializedSize()).isLessThanOrEqualTo(small.api.messageBytesMax());
                events.addAll(fragment.getEventsList());
            } while (fragment.getFragment());
            assertSame("the fragments", events, expected.getEventsList());

            putValues(0, 1);
            assertThat(whole.next().getEventsCount()).isOne();
            assertThat(inFragments.next().getEventsCount()).isOne();
            assertThat(lines.readLine()).contains("\"events\"");
        }
        awaitNoPins();
    }

    /** A call whose client reads nothing until it is told to. */
    private final class PausedRange extends ClientCall.Listener<RangeResponse> {
        final ClientCall<RangeRequest, RangeResponse> call =
                network.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        final CompletableFuture<RangeResponse> answer = new CompletableFuture<>();

        PausedRange begin() {
            call.start(this, new Metadata());
            call.sendMessage(ALL);
            call.halfClose();
            return this;
        }

        @Override
        public void onMessage(RangeResponse response) {
            answer.complete(response);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            answer.completeExceptionally(status.asException());
        }
    }

    private double sentBytes() {
        String name = "etcd_network_client_grpc_sent_bytes_total ";
        return small.metrics
                .text()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .sum();
    }

    private List<PausedRange> pausedRanges(int count) {
        List<PausedRange> paused =
                Stream.generate(() -> new PausedRange().begin()).limit(count).toList();
        eventually("the first pieces", () -> keyspace.pins().size() == count && sentBytes() >= count * VALUE_BYTES);
        return paused;
    }

    @Test
    void slowClientsHoldAPieceEachAndGetTheirRevisionAfterItWasCompacted() throws Exception {
        RangeResponse expected = large.kv().range(ALL);
        List<PausedRange> paused = pausedRanges(3);

        long deleted = small.kv().deleteRange(DELETE_ALL).getHeader().getRevision();
        small.replica.apply(Request.of(new Command.Compact(deleted)));
        small.replica.trim();

        assertThat(sentBytes()).isLessThan(VALUES * VALUE_BYTES / 2.0);
        assertThat(keyspace.sizeBytes()).as("what the answers hold is counted").isGreaterThan(VALUES * VALUE_BYTES);
        paused.forEach(each -> each.call.request(1));
        for (PausedRange each : paused) {
            assertSame("the answer", each.answer.get(), expected);
        }
        awaitNoPins();
        small.replica.trim();
        assertThat(keyspace.sizeBytes()).isLessThan(VALUE_BYTES);
    }

    @Test
    void aCancelledCallFreesItsPin() {
        pausedRanges(1).get(0).call.cancel("enough", null);

        awaitNoPins();
    }

    @Test
    void aRevokedPinEndsTheCallAndIsCounted() {
        PausedRange paused = pausedRanges(1).get(0);

        keyspace.pins().forEach(pin -> pin.revoke("writes wait"));
        paused.call.request(1);

        assertThatThrownBy(paused.answer::get).hasMessageContainingAll("UNAVAILABLE", "writes wait", "try again");
        eventually("the refusal", small.metrics::text, text -> text.contains("{reason=\"no_memory\"} 1"));
    }

    @Test
    void aTextThatBreaksOffDoesNotLookComplete() throws Exception {
        putValues(VALUES, 5 * VALUES); // more than the buffers of a socket take
        try (InputStream body = post("kv/range", ALL)) {
            keyspace.pins().forEach(pin -> pin.revoke("writes wait"));

            assertThatThrownBy(() -> body.transferTo(OutputStream.nullOutputStream()))
                    .isInstanceOf(IOException.class);
        }
    }
}
