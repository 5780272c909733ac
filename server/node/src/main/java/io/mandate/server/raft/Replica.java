package io.mandate.server.raft;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.loop.Stall;
import io.mandate.server.memory.MemoryBudget;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * This node's replica of a group's keyspace, and the interface to change it. Thread-safe; no method blocks. Every
 * future completes within the request timeout, or fails with a {@link ReplicationException}; it may complete on the
 * node's loop, so dependent stages must be short and must not block.
 */
public interface Replica {

    /**
     * Replicates and applies the request, whichever node leads. If the future fails with a kind that
     * {@linkplain ReplicationException.Kind#isIndeterminate() is indeterminate}, the request may have been applied or
     * may be applied later. The caller must not complete or cancel the future.
     *
     * @param bytes the request's {@link RequestCodec#size encoded size}
     */
    CompletableFuture<Outcome> propose(Request request, int bytes);

    /**
     * As {@link #propose(Request, int)}, for a caller that may cancel. If the caller cancels before the request is
     * appended or forwarded, the request is dropped, and the future fails with TIMED_OUT.
     *
     * @param abandoned returns whether the caller has cancelled; it is called on the node's loop
     */
    default CompletableFuture<Outcome> propose(Request request, int bytes, BooleanSupplier abandoned) {
        return propose(request, bytes);
    }

    /** As {@link #propose(Request, int)}, for a caller that does not need the size. */
    default CompletableFuture<Outcome> propose(Request request) {
        return propose(request, RequestCodec.size(request));
    }

    /**
     * Completes once the local keyspace has everything that was acknowledged to any client before this call (Raft
     * thesis §6.4, ReadIndex).
     */
    CompletableFuture<Void> readBarrier();

    /** The index of the last entry on this node's disk, whether that is committed or not. */
    default long loggedIndex() {
        return status().appliedIndex();
    }

    /**
     * Whether a {@link #readBarrier} has completed since the node started. Until then the local keyspace can be
     * arbitrarily stale, even older than it was before the restart.
     */
    default boolean hasCaughtUp() {
        return true;
    }

    /**
     * Completes with the term if this node was the leader at some moment after the call, proven by a majority, and has
     * applied everything committed before; fails with {@link ReplicationException.Kind#NOT_LEADER} otherwise.
     */
    CompletableFuture<Long> proveLeadership();

    /**
     * Calls the handler of {@code kind} on a leader that is another node, and completes with its response. Fails with
     * NO_LEADER if no leader is known or this node leads. The call itself can fail with TIMED_OUT or LEADER_CHANGED.
     */
    CompletableFuture<byte[]> callLeader(LeaderCall kind, byte[] request);

    /**
     * Installs the handler of {@link #callLeader} calls of {@code kind} on this node. Must be called before the node
     * starts.
     */
    void handleCalls(LeaderCall kind, LeaderCallHandler handler);

    /** Adds a listener. Must be called before the node starts. */
    void addListener(StateMachineListener listener);

    /** The local keyspace; a linearizable read needs a {@link #readBarrier} first. */
    Keyspace keyspace();

    ReplicaStatus status();

    /**
     * Returns the cluster id that clients see, which differs even between two restores of the same backup. It is cheap
     * enough to call for every response.
     */
    default long clusterIdForClients() {
        return status().clusterId();
    }

    /** The memory of the node, which all its groups share. */
    default MemoryBudget memory() {
        return MemoryBudget.ofThisJvm();
    }

    /**
     * Whether the node has failed because of a bug or a disk error. Its keyspace may then be half changed, and must not
     * be served.
     */
    default boolean hasFailed() {
        return false;
    }

    /**
     * Returns the stall of one of this node's threads that matters most to clients, or empty if all threads make
     * progress.
     */
    default Optional<Stall> stall() {
        return Optional.empty();
    }

    /** The ids of the group's voters, as of the last applied entry. */
    default List<Long> voters() {
        return List.of(status().memberId());
    }

    /** Whether this node is connected to so many of the group's voters that an election can succeed. */
    default boolean reachesMajority() {
        return false;
    }

    /**
     * The latest term that this node has seen, as in {@link #status} but cheap enough for every response. Never
     * decreases.
     */
    long term();

    /** Captures the current state, which can be read while entries are applied; the caller closes it. */
    CompletableFuture<KeyspaceSnapshot> snapshot();

    /**
     * Transfers leadership to {@code memberId}. Fails with NOT_LEADER if this node does not lead, BAD_TRANSFEREE if
     * there is no such other member.
     */
    CompletableFuture<Void> moveLeader(long memberId);

    /** Calls to the leader other than commands. The codes are part of the peer wire. */
    enum LeaderCall {
        RENEW_LEASES(1),
        LEASE_TIME_TO_LIVE(2),
        /** Renews leases and binds them to their holders' connections, or reports that such a connection has closed. */
        BOUND_LEASES(3);

        private final int code;

        LeaderCall(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }

    /** Handles the calls of other nodes to the leader. */
    interface LeaderCallHandler {
        /**
         * Handles one call, and must not block.
         *
         * @throws IllegalArgumentException if the request is malformed
         */
        CompletableFuture<byte[]> handle(byte[] request);
    }
}
