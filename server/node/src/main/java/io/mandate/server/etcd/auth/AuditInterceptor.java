package io.mandate.server.etcd.auth;

import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.mandate.etcdapi.LeaseGrantResponse;
import io.mandate.etcdapi.TxnResponse;
import io.mandate.etcdapi.WatchRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.server.auth.AuditLog;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.Credentials;
import io.mandate.server.memory.LongAnswer;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Writes a line to the audit log when a call ends, and when a watcher is created or refused. Single renewals and events
 * have none. Thread-safe.
 */
public final class AuditInterceptor implements ServerInterceptor {
    /** The length at which an error's text is cut, because some errors quote what the client has sent. */
    private static final int ERROR_CHARS_MAX = 256;

    private final AuditLog log;
    private final AccessControl access;
    private final int group;

    public AuditInterceptor(AuditLog log, AccessControl access, int group) {
        this.log = log;
        this.access = access;
        this.group = group;
    }

    @Override
    public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
            ServerCall<ReqT, RespT> call, Metadata metadata, ServerCallHandler<ReqT, RespT> next) {
        AuditedCall<ReqT, RespT> audited = new AuditedCall<>(call, Credentials.of(call, metadata));
        return new SimpleForwardingServerCallListener<>(next.startCall(audited, metadata)) {
            @Override
            public void onMessage(ReqT request) {
                audited.received(request);
                super.onMessage(request);
            }

            @Override
            public void onCancel() {
                audited.ended(Status.CANCELLED);
                super.onCancel();
            }
        };
    }

    private final class AuditedCall<ReqT, RespT> extends SimpleForwardingServerCall<ReqT, RespT> {
        private final Credentials credentials;

        /**
         * The requests to create a watcher that have no response yet, oldest first. A refusal belongs to the newest
         * request, and a confirmation to the oldest.
         */
        private final Deque<JsonObject> watchers = new ArrayDeque<>();

        private final JsonObject result = new JsonObject();
        private @Nullable Message only;
        private String user;
        private boolean ended;

        AuditedCall(ServerCall<ReqT, RespT> call, Credentials credentials) {
            super(call);
            this.credentials = credentials;
            this.user = access.nameOf(credentials);
        }

        synchronized void received(ReqT request) {
            if (request instanceof WatchRequest watch && watch.hasCreateRequest()) {
                watchers.add(AuditSubject.of(watch, true));
            } else if (getMethodDescriptor().getType().clientSendsOneMessage()) {
                only = (Message) request;
            }
        }

        @Override
        public void sendMessage(RespT response) {
            answered(response);
            super.sendMessage(response);
        }

        private synchronized void answered(Object response) {
            switch (response) {
                case LongAnswer answer -> answer.messages().forEach(message -> answered(message.head()));
                case TxnResponse txn -> result.addProperty("succeeded", txn.getSucceeded());
                case LeaseGrantResponse grant -> result.addProperty("ID", Long.toHexString(grant.getID()));
                case WatchResponse watch
                when watch.getCreated() && watch.getCanceled() ->
                    write(watchers.removeLast(), Status.CANCELLED.withDescription(watch.getCancelReason()));
                case WatchResponse watch when watch.getCreated() -> write(watchers.removeFirst(), Status.OK);
                default -> {}
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            ended(status);
            super.close(status, trailers);
        }

        synchronized void ended(Status status) {
            if (!ended) {
                ended = true;
                JsonObject subject = only == null ? new JsonObject() : AuditSubject.of(only, mayHaveHadEffect(status));
                result.asMap().forEach(subject::add);
                write(subject, status);
            }
        }

        private boolean mayHaveHadEffect(Status status) {
            return switch (status.getCode()) {
                case OK -> true;
                case INVALID_ARGUMENT, UNAUTHENTICATED, PERMISSION_DENIED -> false;
                default ->
                    !access.auth().isEnabled()
                            || !user.isEmpty()
                            || !access.nameOf(credentials).isEmpty();
            };
        }

        private void write(JsonObject about, Status status) {
            if (user.isEmpty()) {
                user = access.nameOf(credentials); // the token may have been new to this node
            }
            JsonObject line = new JsonObject();
            line.addProperty("time", Instant.now().toString());
            line.addProperty("user", user);
            if (!credentials.commonName().isEmpty()) {
                line.addProperty("certificate", credentials.commonName());
            }
            line.addProperty(
                    "from",
                    credentials.address() instanceof InetSocketAddress address
                            ? NetUtil.toSocketAddressString(address)
                            : "in-process");
            line.addProperty("group", group);
            line.addProperty("method", getMethodDescriptor().getBareMethodName());
            line.add("request", about);
            line.addProperty("code", status.getCode().name());
            if (status.getDescription() != null) {
                line.addProperty(
                        "error",
                        status.getDescription()
                                .substring(0, Math.min(status.getDescription().length(), ERROR_CHARS_MAX)));
            }
            log.add(line.toString());
        }
    }
}
