package io.mandate.server.http.call;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.mandate.server.meter.GoNames;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.Refusals;
import io.mandate.server.meter.TextMetrics;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts calls by method and status, with the names of go-grpc-prometheus that etcd's dashboards use, and the bytes of
 * their messages with etcd's own. A tracer instead of an interceptor: it is also notified of calls that the client
 * cancels, and allocates one small object per call.
 *
 * <p>Methods that are not implemented are not counted: a client can choose any name, and each would be a time series.
 */
public final class GrpcMeters extends ServerStreamTracer.Factory {
    private static final ServerStreamTracer UNCOUNTED = new ServerStreamTracer() {};

    private final Map<String, MethodMeters> methods = new HashMap<>();
    private final LongAdder receivedBytes;
    private final LongAdder sentBytes;

    private final Refusals refusals;

    public GrpcMeters(List<ServerServiceDefinition> services, TextMetrics metrics, Refusals refusals) {
        this.refusals = refusals;
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
                methods.put(descriptor.getFullMethodName(), new MethodMeters(descriptor, metrics));
            }
        }
        receivedBytes = metrics.counter(
                "etcd_network_client_grpc_received_bytes_total", "Bytes of clients' requests.", Labels.NONE);
        sentBytes = metrics.counter(
                "etcd_network_client_grpc_sent_bytes_total", "Bytes of responses to clients.", Labels.NONE);
    }

    private static Labels labels(Labels first, MethodDescriptor<?, ?> method) {
        String type = switch (method.getType()) {
            case UNARY, UNKNOWN -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING -> "bidi_stream";
        };
        return first.and("grpc_method", String.valueOf(method.getBareMethodName()))
                .and("grpc_service", String.valueOf(method.getServiceName()))
                .and("grpc_type", type);
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        MethodMeters method = methods.get(fullMethodName);
        return method == null ? UNCOUNTED : new CallTracer(method);
    }

    private final class CallTracer extends ServerStreamTracer {
        private final MethodMeters method;
        private @Nullable SocketAddress from;

        CallTracer(MethodMeters method) {
            this.method = method;
            method.started.increment();
        }

        @Override
        public void inboundMessage(int sequence) {
            method.received.increment();
        }

        @Override
        public void outboundMessage(int sequence) {
            method.sent.increment();
        }

        @Override
        public void inboundUncompressedSize(long bytes) {
            receivedBytes.add(bytes);
        }

        @Override
        public void outboundUncompressedSize(long bytes) {
            sentBytes.add(bytes);
        }

        @Override
        public void streamClosed(Status status) {
            method.handled(status.getCode()).increment();
            // gRPC's own refusals have no other mark; those of the services begin with "etcdserver" or "mandate".
            if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                    && String.valueOf(status.getDescription())
                            .toLowerCase(Locale.ROOT)
                            .contains("grpc")) {
                refusals.add(Refusals.Kind.TOO_LARGE, from, status.getDescription());
            }
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        }
    }

    /** The counters of one method. */
    private static final class MethodMeters {
        private final MethodDescriptor<?, ?> method;
        private final TextMetrics metrics;
        private final LongAdder started;
        private final LongAdder received;
        private final LongAdder sent;
        private final Map<Status.Code, LongAdder> handled = new ConcurrentHashMap<>();

        MethodMeters(MethodDescriptor<?, ?> method, TextMetrics metrics) {
            this.method = method;
            this.metrics = metrics;
            Labels labels = labels(Labels.NONE, method);
            this.started = metrics.counter("grpc_server_started_total", "Calls begun.", labels);
            this.received = metrics.counter("grpc_server_msg_received_total", "Messages received.", labels);
            this.sent = metrics.counter("grpc_server_msg_sent_total", "Messages sent.", labels);
        }

        /**
         * The counter of a status code, created at its first use: there are 17 codes, and most methods return two or
         * three.
         */
        LongAdder handled(Status.Code code) {
            @Nullable LongAdder known = handled.get(code);
            return known != null
                    ? known
                    : handled.computeIfAbsent(
                            code,
                            unseen -> metrics.counter(
                                    "grpc_server_handled_total",
                                    "Calls ended, by their status.",
                                    labels(Labels.of("grpc_code", GoNames.of(code.name())), method)));
        }
    }
}
