package io.mandate.server.http.call;

import static io.mandate.server.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.server.http.port.PortFixture;
import io.mandate.server.meter.Refusals;
import io.mandate.server.meter.TextMetrics;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GrpcMetersTest {
    private static final String RANGE = "{grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} ";

    private PortFixture port;

    @BeforeEach
    void open() throws IOException {
        port = new PortFixture();
    }

    @AfterEach
    void close() {
        port.close();
    }

    private void awaitMetric(String line) {
        eventually(line, () -> port.get("/metrics").body(), metrics -> metrics.contains(line));
    }

    @Test
    void callsAreCountedByMethodAndStatus() throws Exception {
        ManagedChannel channel = port.channel();
        PortFixture.kv(channel).range(PortFixture.range("a"));
        PortFixture.kv(channel).range(PortFixture.range("b"));
        assertThatThrownBy(() -> PortFixture.kv(channel).put(PutRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class);
        awaitMetric("grpc_server_started_total" + RANGE + "2\n");
        awaitMetric("grpc_server_msg_received_total" + RANGE + "2\n");
        awaitMetric("grpc_server_msg_sent_total" + RANGE + "2\n");
        awaitMetric("grpc_server_handling_seconds_count" + RANGE + "2\n");
        awaitMetric("grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\","
                + "grpc_type=\"unary\"} 2\n");
        awaitMetric("grpc_server_handled_total{grpc_code=\"NotFound\",grpc_method=\"Put\","
                + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 1\n");
    }

    @Test
    void cancelledCallsAreCounted() throws Exception {
        ClientCallStreamObserver<WatchRequest> watch = (ClientCallStreamObserver<WatchRequest>)
                WatchGrpc.newStub(port.channel()).watch(discarding());
        watch.onNext(WatchRequest.getDefaultInstance());
        port.nextStream();
        watch.cancel("enough", null);
        awaitMetric("grpc_server_handled_total{grpc_code=\"Canceled\",grpc_method=\"Watch\","
                + "grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"} 1\n");
    }

    /** Ends a watch with a status, and returns the code with which it is counted. */
    private static String codeOfAWatch(Status end) {
        TextMetrics metrics = new TextMetrics();
        ServerServiceDefinition watch = new WatchGrpc.WatchImplBase() {}.bindService();
        new GrpcMeters(List.of(watch), metrics, new Refusals(metrics), false)
                .newServerStreamTracer(WatchGrpc.getWatchMethod().getFullMethodName(), new Metadata())
                .streamClosed(end);
        assertThat(metrics.text()).doesNotContain("grpc_server_handling_seconds");
        return metrics.text()
                .lines()
                .filter(line -> line.startsWith("grpc_server_handled_total") && line.endsWith(" 1"))
                .map(line -> line.split("\"", -1)[1])
                .collect(Collectors.joining());
    }

    @Test
    void aStreamThatItsClientEndsIsNoFailureButOneThatTheServerEndsIs() {
        IOException broken = new IOException("Broken pipe");
        assertThat(List.of(
                        Status.DEADLINE_EXCEEDED,
                        Status.UNAVAILABLE.withDescription("connection terminated for unknown reason"),
                        Status.UNAVAILABLE.withDescription("io exception").withCause(broken),
                        Status.UNKNOWN.withCause(new ClosedChannelException())))
                .extracting(GrpcMetersTest::codeOfAWatch)
                .containsOnly("Canceled");
        assertThat(codeOfAWatch(Status.UNAVAILABLE.withDescription("etcdserver: no leader")))
                .isEqualTo("Unavailable");
        assertThat(codeOfAWatch(
                        Status.INTERNAL.withDescription("mandate: failed").withCause(broken)))
                .isEqualTo("Internal");
    }

    @Test
    void aCallThatItsClientCancelsAtItsDeadlineIsAFailure() {
        TextMetrics metrics = new TextMetrics();
        ServerServiceDefinition kv = new KVGrpc.KVImplBase() {}.bindService();
        GrpcMeters meters = new GrpcMeters(List.of(kv), metrics, new Refusals(metrics), false);
        ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
        try {
            for (int secondsLeft : List.of(0, 3_600, 3_600)) {
                ServerStreamTracer call =
                        meters.newServerStreamTracer(KVGrpc.getRangeMethod().getFullMethodName(), new Metadata());
                Context.ROOT
                        .withDeadlineAfter(secondsLeft, TimeUnit.SECONDS, timers)
                        .run(() -> call.serverCallStarted(new StartedRange()));
                call.streamClosed(Status.CANCELLED);
            }
        } finally {
            timers.shutdownNow();
        }
        String handled = "grpc_server_handled_total{grpc_code=\"%s\"," + RANGE.substring(1) + "%d";
        assertThat(metrics.text().lines())
                .contains(
                        handled.formatted("DeadlineExceeded", 1),
                        handled.formatted("Canceled", 2),
                        handled.formatted("Unavailable", 0));
    }

    private static final class StartedRange extends ServerStreamTracer.ServerCallInfo<RangeRequest, RangeResponse> {
        @Override
        public MethodDescriptor<RangeRequest, RangeResponse> getMethodDescriptor() {
            return KVGrpc.getRangeMethod();
        }

        @Override
        public Attributes getAttributes() {
            return Attributes.EMPTY;
        }

        @Override
        public String getAuthority() {
            return "localhost";
        }
    }

    private static StreamObserver<WatchResponse> discarding() {
        return new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {}

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        };
    }

    @Test
    void bytesOfMessagesAreCounted() throws Exception {
        RangeRequest request = PortFixture.range("a");
        int responseBytes = PortFixture.kv(port.channel()).range(request).getSerializedSize();
        awaitMetric("etcd_network_client_grpc_received_bytes_total " + request.getSerializedSize() + "\n");
        awaitMetric("etcd_network_client_grpc_sent_bytes_total " + responseBytes + "\n");
    }

    /** Otherwise each name that a client makes up would be a time series. */
    @Test
    void methodsThatDoNotExistAreNotCounted() throws Exception {
        MethodDescriptor<RangeRequest, ?> unknown = KVGrpc.getRangeMethod().toBuilder()
                .setFullMethodName("unknown/Method")
                .build();
        RangeRequest request = PortFixture.range("a");
        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(port.channel(), unknown, CallOptions.DEFAULT, request))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("UNIMPLEMENTED");
        assertThat(port.get("/metrics").body()).doesNotContain("unknown/Method");
    }
}
