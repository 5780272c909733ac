package io.mandate.store.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.ClusterGrpc;
import io.mandate.etcdapi.MandateMetadata;
import io.mandate.etcdapi.MemberListRequest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Sends the first request to a cluster, to find out whether the server is Mandate or etcd, and how many Raft groups it
 * has. It tries the endpoints in order until one responds. It gives up after the request timeout if all refuse the
 * connection, and otherwise waits at least for the connect timeout.
 */
final class Greeting {
    /** How long to wait for the first response, because the machine may still be starting its services. */
    private static final long CONNECT_TIMEOUT_MILLIS = 10_000;

    private final Endpoints endpoints;
    private final long timeoutMillis;

    /**
     * Creates an instance without sending a request.
     *
     * @param timeoutMillis the store's request timeout
     */
    Greeting(Endpoints endpoints, long timeoutMillis) {
        this.endpoints = endpoints;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Returns the number of Raft groups that a Mandate server reports, or 0 for etcd, which ignores the greeting.
     *
     * @param group the group that the store will use
     */
    int askGroups(int group) {
        long beginNanos = System.nanoTime();
        long attemptMillis = Math.max(50, timeoutMillis / endpoints.count());
        ColdStart coldStart = ColdStart.ofThisProcess();
        int refusalsInARow = 0;
        for (int asked = 1; ; asked++) {
            Link link = endpoints.current(Endpoints.Lane.KEYS);
            try {
                return greet(link.channel(), attemptMillis, group);
            } catch (StatusRuntimeException failed) {
                Status.Code why = failed.getStatus().getCode();
                String text = failed.getStatus().getDescription();
                if (why == Status.Code.UNAUTHENTICATED || EtcdSecurity.isTokenRefused(text)) {
                    if (asked < Unary.TOKENS_MAX && EtcdSecurity.isTokenRefused(text)) {
                        continue;
                    }
                    throw new StoreException(
                            "the store at " + endpoints.name() + " refuses this client (" + text
                                    + "): check its user and password, or its certificate",
                            failed);
                }
                if (why == Status.Code.INVALID_ARGUMENT) {
                    throw new StoreException(
                            "the store at " + endpoints.name() + " refuses group " + group + ": "
                                    + failed.getStatus().getDescription(),
                            failed);
                }
                endpoints.leave(link);
                long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
                refusalsInARow = why == Status.Code.DEADLINE_EXCEEDED ? 0 : refusalsInARow + 1;
                // Wait longer unless all endpoints have refused the connection, because this process may itself be slow
                // after just starting.
                boolean allRefuse = refusalsInARow >= endpoints.count();
                long waitMillis = allRefuse ? timeoutMillis : Math.max(timeoutMillis, CONNECT_TIMEOUT_MILLIS);
                if (!allRefuse && coldStart.goesOn()) {
                    waitMillis = Math.max(waitMillis, waitedMillis + CONNECT_TIMEOUT_MILLIS / 2);
                }
                if (waitedMillis >= waitMillis) {
                    throw new StoreException(
                            "no store answers at " + endpoints.name() + " in " + waitedMillis + " ms (" + why
                                    + Unary.tlsFailure(failed.getStatus())
                                    + "): is it running, and is that its address?",
                            failed);
                }
                attemptMillis = asked % endpoints.count() == 0 ? 2 * attemptMillis : attemptMillis;
                attemptMillis = Math.min(attemptMillis, Math.max(1, waitMillis - waitedMillis));
                // Pause to avoid a busy loop, because refused connections fail immediately.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Unary.RETRY_PAUSE_MILLIS));
            }
        }
    }

    private int greet(Channel channel, long attemptMillis, int group) {
        AtomicReference<Metadata> headers = new AtomicReference<>();
        AtomicReference<Metadata> trailers = new AtomicReference<>();
        ClientCalls.blockingUnaryCall(
                ClientInterceptors.intercept(
                        channel,
                        MetadataUtils.newAttachHeadersInterceptor(StoreMetadata.hello()),
                        MetadataUtils.newCaptureMetadataInterceptor(headers, trailers)),
                // Ask for the member list, because etcd 3.5 allows only root to ask for the status.
                ClusterGrpc.getMemberListMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(attemptMillis, TimeUnit.MILLISECONDS),
                MemberListRequest.getDefaultInstance());
        return groupsOf(headers.get(), group);
    }

    private int groupsOf(@Nullable Metadata answered, int group) {
        if (answered != null && answered.containsKey(MandateMetadata.HELLO)) {
            String count = answered.get(MandateMetadata.GROUPS);
            return count == null ? 1 : Integer.parseInt(count);
        }
        if (group != 0) {
            throw new StoreException("group " + group + " was asked for, but what answers at " + endpoints.name()
                    + " is not a Mandate server and has no groups: use group 0");
        }
        return 0;
    }
}
