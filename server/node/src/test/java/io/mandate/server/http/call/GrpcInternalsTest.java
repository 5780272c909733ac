package io.mandate.server.http.call;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.server.LoggedLines;
import io.mandate.server.MissingClass;
import io.mandate.server.etcd.call.LongAnswers;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.memory.LongMessage;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Refusals;
import io.mandate.server.meter.TextMetrics;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Long answers where gRPC is not as a node expects. The port has room for 8 MB of unsent answers. */
@Timeout(120)
class GrpcInternalsTest {
    private static final KeyValue MEGABYTE = KeyValue.newBuilder()
            .setValue(ByteString.copyFrom(new byte[1 << 20]))
            .build();
    private static final MethodDescriptor<RangeRequest, RangeResponse> UNARY = KVGrpc.getRangeMethod();
    private static final MethodDescriptor<RangeRequest, RangeResponse> STREAM = UNARY.toBuilder()
            .setFullMethodName(UNARY.getFullMethodName() + "s")
            .setType(MethodType.SERVER_STREAMING)
            .build();

    private final LoggedLines log = LoggedLines.of(GrpcInternals.class);
    private final PortMemory memory =
            PortMemory.of(MemoryBudget.ofHeap(32L << 20), new Refusals(new TextMetrics()), () -> false);
    private final BlockingQueue<LongAnswer> answers = new LinkedBlockingQueue<>();
    private final Server server;
    private final ManagedChannel channel;
    private volatile boolean isOpaque = true;

    GrpcInternalsTest() throws IOException {
        ServerServiceDefinition service = ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                .addMethod(UNARY, ServerCalls.asyncUnaryCall(this::answer))
                .addMethod(STREAM, ServerCalls.asyncServerStreamingCall(this::answer))
                .build();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addService(RequestParser.before(service, 1 << 20, memory))
                .intercept(new Wrapping())
                .intercept(new Wrapping())
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes others) {
                        return others.toBuilder()
                                .set(CallConnection.ATTRIBUTE, new EmbeddedChannel())
                                .build();
                    }
                })
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress(server.getListenSockets().get(0))
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.shutdownNow();
        log.close();
    }

    private final class Wrapping implements ServerInterceptor {
        @Override
        public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
                ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
            return next.startCall(
                    isOpaque ? new OpaqueCall<>(call) : new SimpleForwardingServerCall<>(call) {}, headers);
        }
    }

    private void answer(RangeRequest request, StreamObserver<RangeResponse> responses) {
        LongMessage message = LongMessage.of(
                RangeResponse.getDefaultInstance(),
                RangeResponse.KVS_FIELD_NUMBER,
                Collections.nCopies((int) request.getLimit(), MEGABYTE));
        LongAnswer answer = new LongAnswer(List.of(message), ForkJoinPool.commonPool(), () -> {});
        LongAnswers.send(answer, responses);
        answers.add(answer);
        responses.onCompleted();
    }

    private static RangeRequest request(int megabytes) {
        return RangeRequest.newBuilder().setLimit(megabytes).build();
    }

    /** Returns the megabytes of each message. */
    private List<Integer> read(MethodDescriptor<RangeRequest, RangeResponse> method, int megabytes) {
        List<Integer> sizes = new ArrayList<>();
        ClientCalls.blockingServerStreamingCall(channel, method, CallOptions.DEFAULT, request(megabytes))
                .forEachRemaining(message -> sizes.add(Collections.frequency(message.getKvsList(), MEGABYTE)));
        return sizes;
    }

    @Test
    void piecesPassTheWrappersOfInterceptors() {
        isOpaque = false;

        assertThat(read(UNARY, 9)).containsExactly(9);
        assertThat(read(STREAM, 9)).containsExactly(9);
        assertThat(log.all()).isEmpty();
    }

    @Test
    void anUnknownWrapperGetsWholeAnswersAndOneWarning() {
        assertThat(read(UNARY, 3)).containsExactly(3);
        assertThat(read(STREAM, 3)).containsExactly(3);

        assertThat(answers).allMatch(answer -> answer.messages().isEmpty() && answer.failure() == null);
        assertThat(log.all()).singleElement().asString().contains("WARN long-answers-whole", "OpaqueCall");
    }

    @Test
    void aWholeAnswerAboveTheShareIsRefusedAndItsStreamStaysOpen() {
        assertThatThrownBy(() -> read(UNARY, 9)).hasMessageContainingAll("RESOURCE_EXHAUSTED", "long-answers-whole");
        assertThat(read(STREAM, 9)).isEmpty();

        assertThat(answers).hasSize(2).allMatch(answer -> answer.failure() != null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWholeAnswerIsCountedUntilItIsRead(boolean isStream) throws InterruptedException {
        ClientCall<RangeRequest, RangeResponse> slow = channel.newCall(isStream ? STREAM : UNARY, CallOptions.DEFAULT);
        slow.start(new ClientCall.Listener<>() {}, new Metadata());
        slow.sendMessage(request(5));
        slow.halfClose();
        answers.take();

        assertThatThrownBy(() -> read(UNARY, 5)).hasMessageContainingAll("RESOURCE_EXHAUSTED", "have not read");
        slow.request(1);
        eventually("room for an answer", () -> !read(STREAM, 5).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"netty.NettyWritableBuffer", "internal.AbstractServerStream", "internal.WritableBuffer"})
    void aMissingClassIsLoggedAtTheStart(String missing) throws ReflectiveOperationException {
        new MissingClass("io.grpc." + missing).run(Start.class);

        assertThat(log.all())
                .singleElement()
                .asString()
                .startsWith("WARN long-answers-whole")
                .containsPattern(missing);
    }

    static final class Start implements Runnable {
        @Override
        public void run() {
            PortMemory.of(MemoryBudget.ofHeap(32L << 20), new Refusals(new TextMetrics()), () -> false);
        }
    }
}
