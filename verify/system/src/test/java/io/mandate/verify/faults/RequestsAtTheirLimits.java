package io.mandate.verify.faults;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.HashKVRequest;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseLeasesRequest;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.SnapshotRequest;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.election.CampaignRequest;
import io.mandate.etcdapi.election.ElectionGrpc;
import io.mandate.etcdapi.lock.LockGrpc;
import io.mandate.etcdapi.lock.LockRequest;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** One client of a node that sends every kind of request at once, each at its limit, and leaves some answers unread. */
final class RequestsAtTheirLimits implements AutoCloseable {

    /** With its key, just below the largest request. */
    static final ByteString LARGEST = ByteString.copyFrom(new byte[(3 << 19) - 1_024]);

    static final ByteString FIRST_KEY = ByteString.copyFromUtf8("k");
    static final ByteString END_OF_KEYS = ByteString.copyFromUtf8("l");
    static final int OPERATIONS_MAX = 128;
    static final long LEASE = 7;

    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(FIRST_KEY).setRangeEnd(END_OF_KEYS).build();

    private final URI node;
    private final boolean readsWholeStore;
    private final ManagedChannel channel;
    private final ManagedChannel slowChannel;
    private final List<Socket> sockets = new ArrayList<>();
    private final List<CompletableFuture<Status>> calls = new ArrayList<>();
    private final List<ClientCall<?, ?>> unreadCalls = new ArrayList<>();

    /** Without {@code readsWholeStore}, the client asks for the whole store too, but leaves those answers unread. */
    RequestsAtTheirLimits(ProcessCluster cluster, ClusterNode node, boolean readsWholeStore) {
        this.node = URI.create(node.clientUrl());
        this.readsWholeStore = readsWholeStore;
        this.channel = cluster.channelBuilder(node.endpoint())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        this.slowChannel = cluster.channelBuilder(node.endpoint())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .flowControlWindow(64 << 10)
                .build();
    }

    static ByteString key(int number) {
        return ByteString.copyFromUtf8("k" + (10_000_000 + number));
    }

    /** Opens streams and sends requests whose answers are never read. */
    void beginSlowReaders(long fromRevision) throws IOException {
        WatchCreateRequest.Builder all = WatchCreateRequest.newBuilder()
                .setKey(FIRST_KEY)
                .setRangeEnd(END_OF_KEYS)
                .setPrevKv(true);
        for (int i = 0; i < 4; i++) {
            unread(
                    KVGrpc.getRangeMethod(),
                    List.of(ALL.toBuilder().setLimit(1L << (4 * i)).build()));
            all.setStartRevision(i % 2 == 0 ? 0 : fromRevision).setFragment(i >= 2);
            unread(WatchGrpc.getWatchMethod(), Collections.nCopies(100, watch(all)));
        }
        unread(
                WatchGrpc.getWatchMethod(),
                List.of(watch(WatchCreateRequest.newBuilder().setKey(LARGEST))));
        unread(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                Collections.nCopies(
                        2_000, LeaseKeepAliveRequest.newBuilder().setID(LEASE).build()));
        unread(MaintenanceGrpc.getSnapshotMethod(), List.of(SnapshotRequest.getDefaultInstance()));
        post("watch", "{\"create_request\":{\"key\":\"aw==\",\"range_end\":\"bA==\",\"prev_kv\":true}}");
        post("kv/range", "{\"key\":\"aw==\",\"range_end\":\"bA==\"}");
        post("kv/range", "{\"key\":\"aw==\",\"range_end\":\"bA==\",\"limit\":1}");
    }

    private static WatchRequest watch(WatchCreateRequest.Builder create) {
        return WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    void beginReads() {
        for (RangeRequest large : List.of(
                ALL,
                ALL.toBuilder().setKeysOnly(true).build(),
                ALL.toBuilder().setLimit(10_000).build())) {
            if (readsWholeStore) {
                call(KVGrpc.getRangeMethod(), large);
            } else {
                unread(KVGrpc.getRangeMethod(), List.of(large));
            }
        }
        call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(LARGEST).build());
        call(
                KVGrpc.getRangeMethod(),
                ALL.toBuilder()
                        .setLimit(1)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .setSortTarget(RangeRequest.SortTarget.MOD)
                        .build());
        call(KVGrpc.getTxnMethod(), readsOfAll(OPERATIONS_MAX).build());
        call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
        call(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build());
        call(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance());
    }

    private static TxnRequest.Builder readsOfAll(int count) {
        return TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(
                        count, RequestOp.newBuilder().setRequestRange(ALL).build()));
    }

    void beginWrites() throws IOException {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key(0)).setPrevKv(true);
        call(
                KVGrpc.getTxnMethod(),
                readsOfAll(OPERATIONS_MAX - 1)
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                        .build());
        TxnRequest.Builder touches = TxnRequest.newBuilder();
        for (int i = 0; i < OPERATIONS_MAX; i++) {
            touches.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(key(i)).setLease(LEASE)));
        }
        call(KVGrpc.getTxnMethod(), touches.build());
        call(
                KVGrpc.getDeleteRangeMethod(),
                DeleteRangeRequest.newBuilder().setKey(LARGEST).build());
        for (int i = 0; i < 3; i++) {
            call(KVGrpc.getPutMethod(), put.setValue(LARGEST).build());
        }
        for (int i = 0; i < 100; i++) {
            call(
                    LeaseGrpc.getLeaseGrantMethod(),
                    LeaseGrantRequest.newBuilder().setTTL(600).build());
        }
        for (int i = 0; i < 20; i++) {
            unread(
                    LockGrpc.getLockMethod(),
                    List.of(LockRequest.newBuilder().setName(END_OF_KEYS).build()));
        }
        unread(
                ElectionGrpc.getCampaignMethod(),
                List.of(CampaignRequest.newBuilder()
                        .setName(ByteString.copyFromUtf8("election"))
                        .setValue(LARGEST.substring(1_024))
                        .build()));
        String value = Base64.getEncoder().encodeToString(LARGEST.toByteArray());
        post("kv/put", "{\"key\":\"aw==\",\"prev_kv\":true,\"value\":\"" + value + "\"}");
    }

    /** Keeps only the status of the call: the answers of all clients together exceed the heap of the test. */
    private <R, A> void call(MethodDescriptor<R, A> method, R request) {
        CompletableFuture<Status> end = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(5, TimeUnit.MINUTES);
        // On the network's threads, so that only as many answers are decoded at a time as there are such threads.
        ClientCall<R, A> call = channel.newCall(method, options.withExecutor(Runnable::run));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
        calls.add(end);
    }

    private <R, A> void unread(MethodDescriptor<R, A> method, List<R> requests) {
        ClientCall<R, A> call = slowChannel.newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        requests.forEach(call::sendMessage);
        call.halfClose();
        unreadCalls.add(call);
    }

    private void post(String path, String body) throws IOException {
        Socket socket = new Socket(node.getHost(), node.getPort());
        sockets.add(socket);
        String request =
                "POST /v3/" + path + " HTTP/1.1\r\nHost: test\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        try {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException closedForLackOfMemory) {
            // That is one of the ways in which a node may refuse.
        }
    }

    /** Waits for the calls whose answers are read, and returns how they have ended. */
    List<Status> awaitAnswers() throws InterruptedException, ExecutionException {
        List<Status> ends = new ArrayList<>();
        for (CompletableFuture<Status> call : calls) {
            ends.add(call.get());
        }
        calls.clear();
        return ends;
    }

    @Override
    public void close() throws IOException {
        // If the node has closed the connection, gRPC releases the buffers of a call only when they have been read.
        unreadCalls.forEach(call -> call.request(Integer.MAX_VALUE));
        channel.shutdownNow();
        slowChannel.shutdownNow();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
