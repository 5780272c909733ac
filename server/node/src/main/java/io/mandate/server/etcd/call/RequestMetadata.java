package io.mandate.server.etcd.call;

import static io.mandate.etcdapi.MandateMetadata.GROUPS;
import static io.mandate.etcdapi.MandateMetadata.HELLO;
import static io.mandate.etcdapi.MandateMetadata.REQUEST_ID;
import static io.mandate.etcdapi.MandateMetadata.TTL_MILLIS;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.CallAttributes;
import io.mandate.etcdapi.MaintenanceGrpc;
import io.mandate.etcdapi.MandateMetadata;
import io.mandate.keyspace.api.Request.RequestId;
import io.mandate.server.etcd.GroupDispatch;
import io.mandate.server.loop.Stall;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicationException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates a call's metadata and puts its values into the gRPC context, where the services read them.
 *
 * <ul>
 *   <li>{@code hasleader: true} (etcd): the call fails if there is no leader after {@link ElectionWait}.
 *   <li>{@code token} or {@code authorization} (etcd): see {@link Credentials}.
 *   <li>{@code mandate-request-id: LEASE/SEQUENCE}: apply this command once, however often it is sent; the lease, in
 *       hexadecimal, is the client session.
 *   <li>{@code mandate-lease-ttl-millis: N}: the TTL of a granted lease in milliseconds, instead of the request's
 *       seconds.
 *   <li>{@code mandate-lease-binding: GRACE/NUMBER}: see {@link ConnectionBinding}.
 *   <li>{@code mandate-revision-above: N}: an empty transaction raises the revision above N.
 *   <li>{@code mandate-hello: anything}: the response's metadata have {@code mandate-hello: mandate}, by which a client
 *       can tell this server from an etcd, and {@code mandate-groups: N}, the number of groups. (The call's group is
 *       read by {@link GroupDispatch}.)
 * </ul>
 */
public final class RequestMetadata implements ServerInterceptor {
    private static final Metadata.Key<String> HAS_LEADER = key("hasleader");
    private static final Pattern REQUEST_ID_FORM = Pattern.compile("([0-9a-f]{1,16})/([1-9][0-9]{0,17})");

    private static final Pattern BINDING_FORM = Pattern.compile("([1-9][0-9]{0,8})/([1-9][0-9]{0,17})");

    /** The shortest TTL: it must cover renewals at every third of it, and a failover of the store. */
    static final long TTL_MILLIS_MIN = 100;

    private static final Context.Key<Boolean> REQUIRES_LEADER = Context.key("requires-leader");
    private static final Context.Key<RequestId> ID = Context.key("request-id");
    private static final Context.Key<Long> TTL = Context.key("lease-ttl-millis");
    private static final Context.Key<ConnectionBinding> BINDING = Context.key("lease-binding");
    private static final Context.Key<String> ABOVE = Context.key("revision-above");
    private static final Context.Key<Credentials> CREDENTIALS = Context.keyWithDefault("credentials", Credentials.NONE);

    private final Replica replica;
    private final String groups;

    /**
     * Creates the interceptor.
     *
     * @param groups the number of groups in the store
     */
    public RequestMetadata(Replica replica, int groups) {
        this.replica = replica;
        this.groups = Integer.toString(groups);
    }

    static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    public static Credentials credentials() {
        return CREDENTIALS.get();
    }

    static boolean requiresLeader() {
        return REQUIRES_LEADER.get() != null;
    }

    static boolean requiresLeader(Metadata metadata) {
        return "true".equals(metadata.get(HAS_LEADER));
    }

    public static @Nullable RequestId requestId() {
        return ID.get();
    }

    /** The current call's {@code mandate-revision-above}, not yet validated; null if the call has none. */
    public static @Nullable String revisionAbove() {
        return ABOVE.get();
    }

    public static @Nullable ConnectionBinding binding() {
        return BINDING.get();
    }

    public static OptionalLong leaseTtlMillis() {
        Long millis = TTL.get();
        return millis == null ? OptionalLong.empty() : OptionalLong.of(millis);
    }

    @Override
    public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
            ServerCall<ReqT, RespT> call, Metadata metadata, ServerCallHandler<ReqT, RespT> next) {
        if (replica.hasFailed()) {
            return refuse(call, EtcdErrors.of(ReplicationException.Kind.STOPPED));
        }
        Stall stall = replica.stall().orElse(null);
        if (stall != null && stall.refusesClients() && !isForOperators(call)) {
            return refuse(call, EtcdErrors.of(stall));
        }
        if (replica.keyspace().isRestoring()) {
            return refuse(call, EtcdErrors.NO_LEADER); // the first leader finishes the recovery
        }
        Context context = withCredentials(call, metadata);
        if (requiresLeader(metadata)) {
            if (!replica.status().hasLeader()) {
                return refuse(call, EtcdErrors.NO_LEADER);
            }
            context = context.withValue(REQUIRES_LEADER, true);
        }
        String requestId = metadata.get(REQUEST_ID);
        if (requestId != null) {
            Matcher form = REQUEST_ID_FORM.matcher(requestId);
            if (!form.matches()) {
                return refuse(
                        call,
                        Status.INVALID_ARGUMENT.withDescription("mandate: metadata mandate-request-id '" + requestId
                                + "' is not of the form LEASE/SEQUENCE: a lease id of up to 16 "
                                + "hexadecimal digits, and a number from 1"));
            }
            context = context.withValue(
                    ID, new RequestId(Long.parseUnsignedLong(form.group(1), 16), Long.parseLong(form.group(2))));
        }
        String ttlMillis = metadata.get(TTL_MILLIS);
        if (ttlMillis != null) {
            if (!ttlMillis.matches("[0-9]{1,13}") || Long.parseLong(ttlMillis) < TTL_MILLIS_MIN) {
                return refuse(
                        call,
                        Status.INVALID_ARGUMENT.withDescription("mandate: metadata mandate-lease-ttl-millis '"
                                + ttlMillis + "' is not a number of " + TTL_MILLIS_MIN + " or more"));
            }
            context = context.withValue(TTL, Long.parseLong(ttlMillis));
        }
        String above = metadata.get(MandateMetadata.REVISION_ABOVE);
        if (above != null) {
            context = context.withValue(ABOVE, above);
        }
        ServerCall<ReqT, RespT> identified =
                metadata.containsKey(HELLO) ? withHeaders(call, Map.of(HELLO, "mandate", GROUPS, groups)) : call;
        String binding = metadata.get(MandateMetadata.LEASE_BINDING);
        if (binding != null) {
            return startBound(binding, context, identified, metadata, next);
        }
        return context == Context.current()
                ? next.startCall(identified, metadata)
                : Contexts.interceptCall(context, identified, metadata, next);
    }

    private <ReqT, RespT> ServerCall.Listener<ReqT> startBound(
            String binding,
            Context context,
            ServerCall<ReqT, RespT> call,
            Metadata metadata,
            ServerCallHandler<ReqT, RespT> next) {
        Matcher form = BINDING_FORM.matcher(binding);
        if (!form.matches()) {
            return refuse(
                    call,
                    Status.INVALID_ARGUMENT.withDescription("mandate: metadata mandate-lease-binding '" + binding
                            + "' is not of the form GRACE/NUMBER: 1 to 999999999 milliseconds, and a number from 1"));
        }
        BooleanSupplier closedByClient = call.getAttributes().get(CallAttributes.CLOSED_BY_CLIENT);
        if (closedByClient == null) {
            return Contexts.interceptCall(context, call, metadata, next);
        }
        ConnectionBinding wanted =
                new ConnectionBinding(Long.parseLong(form.group(1)), Long.parseLong(form.group(2)), closedByClient);
        ServerCall<ReqT, RespT> confirming = withHeaders(call, Map.of(MandateMetadata.LEASE_BINDING, binding));
        return Contexts.interceptCall(context.withValue(BINDING, wanted), confirming, metadata, next);
    }

    /**
     * Whether this is the Status call, which a stalled member still answers so that an operator can see what is wrong.
     */
    private static boolean isForOperators(ServerCall<?, ?> call) {
        return call.getMethodDescriptor()
                .getFullMethodName()
                .equals(MaintenanceGrpc.getStatusMethod().getFullMethodName());
    }

    /**
     * Returns the current context with the call's credentials. A call without credentials keeps the context unchanged,
     * except for calls of the Auth service, because logins are throttled by the address in the credentials.
     */
    private static Context withCredentials(ServerCall<?, ?> call, Metadata metadata) {
        Credentials credentials = Credentials.of(call, metadata);
        return credentials.areEmpty()
                        && !AuthGrpc.SERVICE_NAME.equals(
                                call.getMethodDescriptor().getServiceName())
                ? Context.current()
                : Context.current().withValue(CREDENTIALS, credentials);
    }

    private static <ReqT, RespT> ServerCall<ReqT, RespT> withHeaders(
            ServerCall<ReqT, RespT> call, Map<Metadata.Key<String>, String> added) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata headers) {
                added.forEach(headers::put);
                super.sendHeaders(headers);
            }
        };
    }

    private static <ReqT, RespT> ServerCall.Listener<ReqT> refuse(ServerCall<ReqT, RespT> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
