package io.mandate.server.etcd.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.mandate.server.loop.Stall;
import io.mandate.server.raft.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays calls that require a leader (metadata {@code hasleader}) while a Raft election is in progress, instead of
 * failing them at once. The clients of a dead leader reconnect at exactly that moment, and etcd's client ends its
 * watches permanently on "no leader".
 *
 * <p>A held call goes on to {@link RequestMetadata} when there is a leader, or when there is no more hope for one: this
 * node reaches no majority, or three checks in a row have found no leader. It is then refused there, as in etcd.
 * Thread-safe.
 */
public final class ElectionWait implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionWait.class);

    /**
     * The most calls that a node holds, in all groups together; more are refused at once. It equals the limit of
     * connections.
     */
    static final int CALLS_MAX = 10_000;

    private static final long POLL_MILLIS = 10;

    private final Replica replica;
    private final ScheduledExecutorService scheduler;
    private final int callsMax;
    private List<Runnable> held = new ArrayList<>();
    private volatile int checksInElection;

    /**
     * Creates the interceptor of a group.
     *
     * @param groups the number of groups, which share the limit of calls
     */
    public ElectionWait(Replica replica, ScheduledExecutorService scheduler, int groups) {
        this.replica = replica;
        this.scheduler = scheduler;
        this.callsMax = CALLS_MAX / groups;
    }

    /** One thread must call this once per election timeout. */
    public void check() {
        int checks = checksInElection;
        checksInElection = mayElect() ? checks + 1 : 0;
    }

    private boolean mayElect() {
        return !replica.status().hasLeader() && replica.reachesMajority();
    }

    private boolean isElectionUnderWay() {
        return mayElect()
                && checksInElection < RequireLeaderStreams.CHECKS_WITHOUT_LEADER_MAX
                && replica.stall().filter(Stall::refusesClients).isEmpty();
    }

    @Override
    public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
            ServerCall<ReqT, RespT> call, Metadata metadata, ServerCallHandler<ReqT, RespT> next) {
        if (RequestMetadata.requiresLeader(metadata) && isElectionUnderWay()) {
            HeldCall<ReqT> listener = new HeldCall<>();
            if (hold(() -> start(listener, call, metadata, next))) {
                return listener;
            }
        }
        return next.startCall(call, metadata);
    }

    private synchronized boolean hold(Runnable start) {
        if (held.size() >= callsMax || (held.isEmpty() && !pollLater())) {
            return false;
        }
        held.add(start);
        return true;
    }

    /** Schedules the next poll; returns false if the node is stopping. */
    private boolean pollLater() {
        try {
            scheduler.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (RejectedExecutionException stopping) {
            return false;
        }
    }

    private void poll() {
        if (!isElectionUnderWay() || !pollLater()) {
            takeHeld().forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> takeHeld() {
        List<Runnable> taken = held;
        held = new ArrayList<>();
        return taken;
    }

    /**
     * Starts a held call, unless it was cancelled. An exception fails only that call, as it would on the connection's
     * thread.
     */
    private static <ReqT, RespT> void start(
            HeldCall<ReqT> listener,
            ServerCall<ReqT, RespT> call,
            Metadata metadata,
            ServerCallHandler<ReqT, RespT> next) {
        try {
            if (!call.isCancelled()) {
                listener.start(() -> next.startCall(call, metadata));
            }
        } catch (RuntimeException failed) {
            LOG.error("call-failed method={}", call.getMethodDescriptor().getFullMethodName(), failed);
            closeUnlessClosed(call, Status.fromThrowable(failed));
        }
    }

    private static void closeUnlessClosed(ServerCall<?, ?> call, Status status) {
        try {
            call.close(status, new Metadata());
        } catch (IllegalStateException closed) {
            // The service has answered before it failed.
        }
    }
}
