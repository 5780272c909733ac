package io.mandate.server.raft.leader;

import static io.mandate.server.raft.ReplicaStatus.NO_LEADER;

import io.mandate.server.raft.RaftSettings;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.TransportException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends calls from this node to a group's leader on another node, and fails them when no response can be expected any
 * more.
 *
 * <p>A former leader that has transferred its leadership still responds, but one that is paused or partitioned keeps
 * its connections open and stays silent. So a call fails once another leader is known and the former one has not been
 * heard as leader for an election timeout. After an ordinary failover, that time has already passed. Calls to a dead
 * process fail with its connection.
 *
 * <p>{@link #call} is thread-safe; everything else runs on the node's loop.
 */
public final class LeaderCalls {
    private record Pending(long leader, CompletableFuture<byte[]> response) {}

    private final PeerNetwork network;
    private final int group;
    private final KnownLeader known;
    private final long timeoutMillis;
    private final long electionTimeoutNanos;
    private final AtomicLong calls = new AtomicLong();

    /** The pending calls, sorted by sequence number so that they fail in the order in which they were made. */
    private final Map<Long, Pending> inFlight = new ConcurrentSkipListMap<>();

    /** When each member was last heard as the leader; {@link #expire} removes what is too old. */
    private final Map<Long, Long> heardNanos = new HashMap<>();

    public LeaderCalls(PeerNetwork network, int group, KnownLeader known, RaftSettings settings) {
        this.network = network;
        this.group = group;
        this.known = known;
        this.timeoutMillis = settings.requestTimeoutMillis();
        this.electionTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(settings.electionTimeoutMillis());
    }

    /** Calls {@code leader}; fails with a {@link TransportException}. */
    public CompletableFuture<byte[]> call(long leader, int kind, byte[] request) {
        return call(leader, kind, request, timeoutMillis);
    }

    /** As above, with a shorter time than the request timeout. */
    public CompletableFuture<byte[]> call(long leader, int kind, byte[] request, long millisMax) {
        CompletableFuture<byte[]> response = network.call(leader, group, kind, request, millisMax);
        long number = calls.incrementAndGet();
        inFlight.put(number, new Pending(leader, response));
        response.whenComplete((bytes, failure) -> inFlight.remove(number));
        return response;
    }

    /** A message of the member that leads has arrived. */
    public void heard(long leader, long nowNanos) {
        heardNanos.put(leader, nowNanos);
    }

    /** Fails the calls that a former leader has not answered in time. */
    public void expire(long nowNanos) {
        long leader = known.leader();
        if (leader == NO_LEADER || inFlight.isEmpty()) {
            return;
        }
        heardNanos.values().removeIf(heard -> nowNanos - heard >= electionTimeoutNanos);
        for (Pending pending : inFlight.values()) {
            if (pending.leader != leader && !heardNanos.containsKey(pending.leader)) {
                pending.response.completeExceptionally(new TransportException("another node became the leader"));
            }
        }
    }
}
