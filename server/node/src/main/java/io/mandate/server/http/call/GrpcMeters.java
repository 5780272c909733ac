package io.mandate.server.http.call;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.mandate.server.meter.GoNames;
import io.mandate.server.meter.Histogram;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.Refusals;
import io.mandate.server.meter.TextMetrics;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts calls by method and status, under the metric names of go-grpc-prometheus that etcd's dashboards use, and the
 * bytes of their messages under etcd's own metric names. It is a tracer instead of an interceptor, because a tracer is
 * also notified of calls that the client cancels, and allocates one small object per call.
 *
 * <p>Methods that are not implemented are not counted: a client can choose any name, and each would be a time series.
 */
public final class GrpcMeters extends ServerStreamTracer.Factory {
    private static final ServerStreamTracer UNCOUNTED = new ServerStreamTracer() {};

    private static final Status.Code[] CODES = Status.Code.values();

    /**
     * A call that its client ends less than this before the deadline counts as overdue. The deadline passes earlier on
     * the client than on the server, by the time that the request took to arrive.
     */
    private static final long DEADLINE_SLACK_MILLIS = 250;

    private final Map<String, MethodMeters> methods = new HashMap<>();
    private final LongAdder receivedBytes;
    private final LongAdder sentBytes;

    private final Refusals refusals;

    /** @param timed whether the durations of calls are measured, which costs each call two readings of the clock */
    public GrpcMeters(List<ServerServiceDefinition> services, TextMetrics metrics, Refusals refusals, boolean timed) {
        this.refusals = refusals;
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
                methods.put(descriptor.getFullMethodName(), new MethodMeters(descriptor, metrics, timed));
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
        private final long startNanos;
        private @Nullable SocketAddress from;
        private @Nullable Deadline deadline;

        CallTracer(MethodMeters method) {
            this.method = method;
            this.startNanos = method.durations == null ? 0 : System.nanoTime();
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
            if (status.isOk()) {
                method.succeeded.increment();
            } else {
                method.failed.incrementAndGet(codeOf(status).value());
                refusals.addIfOverLimit(
                        status.getCode() == Status.Code.RESOURCE_EXHAUSTED, status.getDescription(), from);
            }
            if (method.durations != null) {
                method.durations.observeNanos(System.nanoTime() - startNanos);
            }
        }

        /**
         * The status code under which a call is counted. A client can end a call by a cancellation, by its deadline or
         * by closing its connection, and these race with each other, so all count as CANCELLED. Only a unary call that
         * had no answer by its deadline is the server's failure, and counts as DEADLINE_EXCEEDED.
         */
        private Status.Code codeOf(Status status) {
            if (!isEndedByClient(status)) {
                return status.getCode();
            }
            boolean overdue = deadline != null && deadline.timeRemaining(TimeUnit.MILLISECONDS) < DEADLINE_SLACK_MILLIS;
            return method.unary && (overdue || status.getCode() == Status.Code.DEADLINE_EXCEEDED)
                    ? Status.Code.DEADLINE_EXCEEDED
                    : Status.Code.CANCELLED;
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            deadline = Context.current().getDeadline();
        }
    }

    /** gRPC reports the loss of a connection as UNAVAILABLE, UNKNOWN or INTERNAL, which look like the server's. */
    private static boolean isEndedByClient(Status status) {
        String description = String.valueOf(status.getDescription());
        if (description.startsWith("etcdserver") || description.startsWith("mandate")) {
            return false;
        }
        return status.getCode() == Status.Code.CANCELLED
                || status.getCode() == Status.Code.DEADLINE_EXCEEDED
                || status.getCause() instanceof IOException
                || status.getCause() instanceof Http2Exception
                || description.startsWith("connection terminated");
    }

    /** The meters of one method. */
    private static final class MethodMeters {
        private final MethodDescriptor<?, ?> method;
        private final boolean unary;
        private final LongAdder started;
        private final LongAdder received;
        private final LongAdder sent;
        private final LongAdder succeeded = new LongAdder();

        /** The numbers of failed calls, indexed by gRPC status code. */
        private final AtomicLongArray failed = new AtomicLongArray(CODES.length);

        /** Null if calls are not timed. */
        private final @Nullable Histogram durations;

        MethodMeters(MethodDescriptor<?, ?> method, TextMetrics metrics, boolean timed) {
            this.method = method;
            this.unary = method.getType() == MethodDescriptor.MethodType.UNARY;
            Labels labels = labels(Labels.NONE, method);
            this.started = metrics.counter("grpc_server_started_total", "Calls begun.", labels);
            this.received = metrics.counter("grpc_server_msg_received_total", "Messages received.", labels);
            this.sent = metrics.counter("grpc_server_msg_sent_total", "Messages sent.", labels);
            metrics.counters("grpc_server_handled_total", "Calls ended, by their status.", this::handled);
            this.durations = timed ? Histogram.of(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10) : null;
            if (durations != null) {
                metrics.histogram("grpc_server_handling_seconds", "Durations of calls.", labels, durations);
            }
        }

        /**
         * The number of completed calls for each status code, including the codes that have not occurred. Otherwise a
         * rate would miss the first calls of a new series, and the number of open streams, which is started minus
         * completed calls, could not be computed.
         */
        private Map<Labels, Long> handled() {
            Map<Labels, Long> series = new LinkedHashMap<>();
            for (Status.Code code : CODES) {
                series.put(
                        labels(Labels.of("grpc_code", GoNames.of(code.name())), method),
                        code == Status.Code.OK ? succeeded.sum() : failed.get(code.value()));
            }
            return series;
        }
    }
}
