package io.mandate.server.http.port;

import static io.mandate.server.Eventually.eventually;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.DeleteRangeResponse;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.PutResponse;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.server.etcd.MemoryReplica;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Refusals;
import io.mandate.server.meter.TextMetrics;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client port on a free local address, with services that record their calls, and clients of it. */
public final class PortFixture implements AutoCloseable {
    public static final int MESSAGE_BYTES_MAX = 4_096;
    public static final int WAIT_SECONDS_MAX = 20;

    /** The replica of group 0. */
    public final MemoryReplica replica = new MemoryReplica();
    /** The replicas of all groups; more than one on request. */
    public final List<MemoryReplica> replicas = new ArrayList<>(List.of(replica));

    /** The calls that the services received, in order. */
    public final List<String> calls = new CopyOnWriteArrayList<>();
    /** The open streams. */
    final BlockingQueue<StreamObserver<WatchResponse>> streams = new LinkedBlockingQueue<>();

    /** The deletions, which wait for their responses. */
    public final BlockingQueue<StreamObserver<DeleteRangeResponse>> deletions = new LinkedBlockingQueue<>();

    final TextMetrics metrics = new TextMetrics();
    final ClientPort port;
    private final List<Runnable> clients = new ArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();

    public PortFixture() throws IOException {
        this(PortLimits.DEFAULT);
    }

    PortFixture(PortLimits limits) throws IOException {
        this(limits, 1, Set.of("*"), MemoryBudget.ofHeap(8L << 30), null);
    }

    /** A port on the given loop, which it shuts down when it closes. */
    PortFixture(PortLimits limits, HeldTimers loop) throws IOException {
        this(limits, 1, Set.of("*"), MemoryBudget.ofHeap(8L << 30), loop);
    }

    public PortFixture(int groups) throws IOException {
        this(groups, Set.of("*"));
    }

    public PortFixture(int groups, Set<String> origins) throws IOException {
        this(PortLimits.DEFAULT, groups, origins, MemoryBudget.ofHeap(8L << 30), null);
    }

    public PortFixture(MemoryBudget memory) throws IOException {
        this(PortLimits.DEFAULT, 1, Set.of("*"), memory, null);
    }

    public PortFixture(MemoryBudget memory, int messageBytesMax) throws IOException {
        this(PortLimits.DEFAULT.forMessages(messageBytesMax), 1, Set.of("*"), memory, null, messageBytesMax);
    }

    private PortFixture(
            PortLimits limits, int groups, Set<String> origins, MemoryBudget memory, @Nullable HeldTimers loop)
            throws IOException {
        this(limits, groups, origins, memory, loop, MESSAGE_BYTES_MAX);
    }

    private PortFixture(
            PortLimits limits,
            int groups,
            Set<String> origins,
            MemoryBudget memory,
            @Nullable HeldTimers loop,
            int messageBytesMax)
            throws IOException {
        replica.memory = memory;
        while (replicas.size() < groups) {
            replicas.add(new MemoryReplica());
        }
        ClientPort.Address any =
                new ClientPort.Address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), true, null);
        List<ClientPort.Address> addresses = List.of(any, any.forMonitoring());
        ClientPort.Content content = new ClientPort.Content(
                List.of(new CountingKv().bindService(), new IdleWatch().bindService()),
                true,
                replicas,
                metrics,
                messageBytesMax,
                "3.5.30",
                "1.2.3",
                origins,
                new Refusals(metrics),
                () -> false,
                true);
        port = loop == null
                ? ClientPort.start(addresses, content, limits)
                : ClientPort.start(addresses, content, limits, loop, loop, List.of(loop));
    }

    public void awaitRefusal(String reason) {
        eventually("one refusal", metrics::text, text -> text.contains("{reason=\"" + reason + "\"} 1"));
    }

    InetSocketAddress address() {
        return (InetSocketAddress) port.addresses().get(0);
    }

    public ManagedChannel channel() {
        ManagedChannel channel = NettyChannelBuilder.forAddress(address())
                .usePlaintext()
                .directExecutor()
                .build();
        clients.add(channel::shutdownNow);
        return channel;
    }

    public static KVGrpc.KVBlockingStub kv(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    }

    public static RangeRequest range(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    /** A connection for raw bytes. */
    public RawConnection connect() throws IOException {
        return connect(address());
    }

    RawConnection connectForMonitoring() throws IOException {
        return connect((InetSocketAddress) port.addresses().get(1));
    }

    private RawConnection connect(InetSocketAddress address) throws IOException {
        RawConnection connection = new RawConnection(address);
        clients.add(connection::close);
        return connection;
    }

    /** Uses the JDK's client with its defaults: it offers an upgrade to HTTP/2, and must accept HTTP/1.1. */
    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(path)).GET());
    }

    public HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    public URI uri(String path) {
        return URI.create("http://127.0.0.1:" + address().getPort() + path);
    }

    public StreamObserver<WatchResponse> nextStream() throws InterruptedException {
        StreamObserver<WatchResponse> stream = streams.poll(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        if (stream == null) {
            throw new AssertionError("no stream reached the service");
        }
        return stream;
    }

    /** Closes the port, and gives calls in progress as long as a test waits. */
    public void drain() {
        port.close(WAIT_SECONDS_MAX);
    }

    @Override
    public void close() {
        clients.forEach(Runnable::run);
        port.close();
    }

    private final class CountingKv extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
            calls.add("range " + request.getKey().toStringUtf8());
            responses.onNext(RangeResponse.newBuilder().setCount(7).build());
            responses.onCompleted();
        }

        @Override
        public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> responses) {
            deletions.add(responses);
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> responses) {
            responses.onError(io.grpc.Status.NOT_FOUND.asRuntimeException());
        }
    }

    /** Keeps streams open without a response. */
    private final class IdleWatch extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            ((ServerCallStreamObserver<WatchResponse>) responses).setOnCancelHandler(() -> calls.add("cancelled"));
            streams.add(responses);
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {}

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
