package io.mandate.cli.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.mandate.cli.connect.ClientLoop;
import io.mandate.cli.exit.SettingException;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseKeepAliveResponse;
import io.mandate.etcdapi.MandateMetadata;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdSecurity;
import io.mandate.store.etcd.internal.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends requests to whichever endpoint of a store can serve them. Confined to one thread.
 *
 * <p>A member can be reachable and still unable to serve: one that is cut off from the others accepts connections and
 * answers status requests. So all requests except reads of a member's local copy require a leader (etcd's
 * {@code hasleader}), and a member without one refuses at once. If no member has a leader, all are tried again until
 * the timeout, because an election soon ends.
 *
 * <ul>
 *   <li>A <b>read</b> is sent to one endpoint after the other, each with its share of the remaining time.
 *   <li>A <b>write</b> must not be sent twice, because the first could take effect late, after a write of another
 *       client. So a member is first sent a read, which shows that it has a majority now, and then the write with all
 *       the remaining time. Another member gets the write only if it certainly had no effect: it was never sent, or
 *       refused for lack of a leader. Otherwise the failure says that the result is unknown.
 * </ul>
 */
public final class StoreClient implements AutoCloseable {
    /** No limit on answers: gRPC's default of 4 MiB would refuse large ranges. */
    private static final int RESPONSE_BYTES_MAX = Integer.MAX_VALUE;

    private static final int PAGE_BYTES_MAX = 32 << 20;

    /** The pause between two rounds through all endpoints. */
    private static final long ROUND_PAUSE_MILLIS = 50;

    /** The pauses between rounds while waiting for a store to come back. */
    private static final Backoff WAIT_PAUSES =
            Backoff.between(Duration.ofMillis(ROUND_PAUSE_MILLIS), Duration.ofSeconds(1));

    /** etcdctl reads the same key to check a member's health. */
    private static final RangeRequest PROBE = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("health"))
            .setCountOnly(true)
            .build();

    /** etcd's keep-alive stream as a unary call, which ends after the first renewal. */
    public static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> RENEWAL =
            LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .build();

    private final Map<String, ManagedChannel> channels = new LinkedHashMap<>();
    private final List<Member> members = new ArrayList<>();
    private final long timeoutNanos;
    private final Remedies remedies;

    /** The index of the endpoint that answered the last request. */
    private int current;

    /** One endpoint. Its channel adds the Raft group to every call. */
    public record Member(String address, Channel channel) {}

    /** How a request may be sent. */
    private enum Kind {
        READ,
        LOCAL_READ,
        PAGE,
        WRITE
    }

    /**
     * Connects to the Raft group in the options. No header is sent for group 0, so etcd, which has no groups, works
     * too.
     */
    public StoreClient(EtcdOptions options, Duration timeout) {
        this(options, timeout, Remedies.OF_ENDPOINTS);
    }

    /** As {@link #StoreClient(EtcdOptions, Duration)}, for a command that names the store by other options. */
    public StoreClient(EtcdOptions options, Duration timeout, Remedies remedies) {
        this.remedies = remedies;
        this.timeoutNanos = timeout.toNanos();
        List<Endpoint> endpoints = Endpoint.parseAll(options.endpoints());
        Iterator<ManagedChannelBuilder<?>> builders;
        try {
            builders = options.security().channelBuilders(options.endpoints()).iterator();
        } catch (IllegalArgumentException unusable) {
            throw new SettingException(String.valueOf(unusable.getMessage()));
        }
        for (Endpoint endpoint : endpoints) {
            ManagedChannelBuilder<?> builder = builders.next();
            ClientLoop.serve(builder);
            ManagedChannel channel = builder.maxInboundMessageSize(RESPONSE_BYTES_MAX)
                    .intercept(toGroup(options.group()))
                    .build();
            channels.put(endpoint.hostAndPort(), channel);
            members.add(new Member(endpoint.hostAndPort(), channel));
        }
    }

    /** Returns an interceptor that adds the header with the Raft group to each call, except for group 0. */
    public static ClientInterceptor toGroup(int group) {
        return attaching(MandateMetadata.GROUP.name(), group == 0 ? "" : Integer.toString(group));
    }

    /** Returns an interceptor that makes a member without a leader refuse the call at once. */
    public static ClientInterceptor requiringLeader() {
        return attaching("hasleader", "true");
    }

    private static ClientInterceptor attaching(String name, String value) {
        Metadata metadata = new Metadata();
        if (!value.isEmpty()) {
            metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        }
        return MetadataUtils.newAttachHeadersInterceptor(metadata);
    }

    /** The channels by the address of their endpoint. */
    public Map<String, ManagedChannel> channels() {
        return channels;
    }

    /** Sends a read-only or idempotent request, which may be sent to several members. */
    public <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
        return read(method, request, new Metadata());
    }

    /** As {@link #read(MethodDescriptor, Object)}, with metadata. */
    public <Q, A> A read(MethodDescriptor<Q, A> method, Q request, Metadata metadata) {
        return answered(method, request, Kind.READ, metadata);
    }

    /**
     * Reads as {@link #read} does, for a caller that can retry with a smaller page. A store sends whatever is asked
     * for, so a response above 32 MiB fails here, with RESOURCE_EXHAUSTED, before it fills the heap.
     */
    public <Q, A> A readPage(MethodDescriptor<Q, A> method, Q request) {
        return answered(method, request, Kind.PAGE, new Metadata());
    }

    /** As {@link #read}, from a member's local copy, which may lag behind and needs no leader. */
    public <Q, A> A readLocally(MethodDescriptor<Q, A> method, Q request) {
        return answered(method, request, Kind.LOCAL_READ, new Metadata());
    }

    /** Sends a request that takes effect at most once. */
    public <Q, A> A write(MethodDescriptor<Q, A> method, Q request) {
        return write(method, request, new Metadata());
    }

    /** As {@link #write(MethodDescriptor, Object)}, with metadata. */
    public <Q, A> A write(MethodDescriptor<Q, A> method, Q request, Metadata metadata) {
        return answered(method, request, Kind.WRITE, metadata);
    }

    private <Q, A> A answered(MethodDescriptor<Q, A> method, Q request, Kind kind, Metadata metadata) {
        long endNanos = System.nanoTime() + timeoutNanos;
        NoAnswerException heard = null;
        while (true) {
            try {
                return round(method, request, kind, metadata, endNanos);
            } catch (NoAnswerException none) {
                // The last round can be too short for any answer: then the failures of an earlier round say more.
                heard = none.areAllSilent() && heard != null ? heard : none;
                if (none.areAllRefused()) {
                    throw none.asStatus(remedies);
                }
                if (System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ROUND_PAUSE_MILLIS) >= endNanos) {
                    throw heard.asStatus(remedies);
                }
            }
            pause(ROUND_PAUSE_MILLIS);
        }
    }

    /**
     * Finds a member that can reach a majority, and waits until there is one.
     *
     * @param patient true to wait in any case; false to fail if all members refuse connections, or none answers within
     *     the timeout
     * @param unable is called once, with the reason, if the first round finds no such member
     */
    public Member awaitAble(boolean patient, Consumer<String> unable) {
        long firstEndNanos = System.nanoTime() + timeoutNanos;
        for (int rounds = 0; ; rounds++) {
            try {
                round(KVGrpc.getRangeMethod(), PROBE, Kind.READ, new Metadata(), System.nanoTime() + timeoutNanos);
                return members.get(current);
            } catch (StatusRuntimeException refused) {
                if (refused.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                    throw refused;
                }
                return members.get(current); // a refusal needs a majority too
            } catch (NoAnswerException none) {
                boolean givenUp = none.areAllRefused() || (none.areAllSilent() && System.nanoTime() >= firstEndNanos);
                if (!patient && givenUp) {
                    throw none.asStatus(remedies);
                }
                if (rounds == 0) {
                    unable.accept(none.reasons());
                }
            }
            pause(WAIT_PAUSES.bound(rounds).toMillis());
        }
    }

    /** The member that has answered the last request. */
    public Member lastAnswering() {
        return members.get(current);
    }

    /** Tries each endpoint once. */
    private <Q, A> A round(MethodDescriptor<Q, A> method, Q request, Kind kind, Metadata metadata, long endNanos)
            throws NoAnswerException {
        List<MemberFailure> failures = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            int index = (current + i) % members.size();
            Member member = members.get(index);
            long shareNanos = (endNanos - System.nanoTime()) / (members.size() - i);
            try {
                if (kind == Kind.WRITE && members.size() > 1) {
                    requireAble(member, shareNanos);
                }
                long attemptNanos = kind == Kind.WRITE ? endNanos - System.nanoTime() : shareNanos;
                A answer = call(member, method, request, kind, metadata, attemptNanos);
                current = index;
                return answer;
            } catch (MemberFailure failed) {
                failures.add(failed);
            } catch (StatusRuntimeException refused) {
                current = index;
                throw refused;
            }
        }
        throw new NoAnswerException(failures, TimeUnit.NANOSECONDS.toMillis(timeoutNanos));
    }

    private static void requireAble(Member member, long attemptNanos) throws MemberFailure {
        try {
            call(member, KVGrpc.getRangeMethod(), PROBE, Kind.READ, new Metadata(), attemptNanos);
        } catch (StatusRuntimeException refused) {
            // The member refused the probe, but it answered, so it will answer the write too.
        }
    }

    private static <Q, A> A call(
            Member member, MethodDescriptor<Q, A> method, Q request, Kind kind, Metadata metadata, long attemptNanos)
            throws MemberFailure {
        try {
            return callOnce(member, method, request, kind, metadata, attemptNanos);
        } catch (StatusRuntimeException refused) {
            if (!EtcdSecurity.isTokenRefused(refused.getStatus().getDescription())) {
                throw refused;
            }
            return callOnce(member, method, request, kind, metadata, attemptNanos); // with a new token
        }
    }

    private static <Q, A> A callOnce(
            Member member, MethodDescriptor<Q, A> method, Q request, Kind kind, Metadata metadata, long attemptNanos)
            throws MemberFailure {
        Channel channel =
                ClientInterceptors.intercept(member.channel(), MetadataUtils.newAttachHeadersInterceptor(metadata));
        SentMark sent = new SentMark();
        try {
            return ClientCalls.blockingUnaryCall(
                    kind == Kind.LOCAL_READ ? channel : ClientInterceptors.intercept(channel, requiringLeader()),
                    method,
                    CallOptions.DEFAULT
                            .withStreamTracerFactory(sent)
                            .withMaxInboundMessageSize(kind == Kind.PAGE ? PAGE_BYTES_MAX : RESPONSE_BYTES_MAX)
                            .withDeadlineAfter(Math.max(1, attemptNanos), TimeUnit.NANOSECONDS),
                    request);
        } catch (StatusRuntimeException failed) {
            MemberFailure failure = new MemberFailure(member.address(), failed.getStatus(), sent.isSet());
            if (kind == Kind.WRITE && failure.mayHaveHadEffect()) {
                throw failure.asUnknown();
            }
            if (failure.isAnswer()) {
                throw failed;
            }
            throw failure;
        }
    }

    private void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
        }
        // Reconnect at once. A channel would otherwise wait up to two minutes after its endpoint was down for long.
        channels.values().forEach(ManagedChannel::resetConnectBackoff);
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
