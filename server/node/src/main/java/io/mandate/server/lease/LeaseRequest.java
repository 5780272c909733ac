package io.mandate.server.lease;

import io.mandate.server.raft.Replica.LeaderCall;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pending request to the {@link LeaseKeeper} about one lease, such as a renewal. It is completed once, by the
 * keeper's thread or when the keeper stops.
 */
abstract sealed class LeaseRequest {
    final long leaseId;
    final LeaseItem item;
    final LeaderCall kind;

    /**
     * Until when the request may be retried after a leader was lost; in {@link SuspensionAwareClock}'s time, set when
     * the keeper accepts the request.
     */
    long retryDeadlineNanos;

    private LeaseRequest(LeaseItem item, LeaderCall kind) {
        this.item = item;
        this.leaseId = item.leaseId();
        this.kind = kind;
    }

    /**
     * Whether a client of this node made the request. A local request may be sent to another node, and retried; a
     * peer's request is retried by that peer.
     */
    abstract boolean isLocal();

    abstract void complete(LeaseTime time);

    abstract void fail(Throwable failure);

    /** A request that a client of this node made. */
    static final class Local extends LeaseRequest {
        final CompletableFuture<LeaseTime> response = new CompletableFuture<>();
        private final AtomicInteger pending;

        /** @param pending counts the incomplete requests, this one included */
        Local(LeaseItem item, LeaderCall kind, AtomicInteger pending) {
            super(item, kind);
            this.pending = pending;
        }

        @Override
        boolean isLocal() {
            return true;
        }

        @Override
        void complete(LeaseTime time) {
            if (response.complete(time)) {
                pending.decrementAndGet();
            }
        }

        @Override
        void fail(Throwable failure) {
            if (response.completeExceptionally(failure)) {
                pending.decrementAndGet();
            }
        }
    }

    /** One of the requests in another node's message, which is answered when all of them are complete. */
    static final class Peer extends LeaseRequest {
        private final PeerMessage message;
        private final int index;

        private Peer(LeaseItem item, LeaderCall kind, PeerMessage message, int index) {
            super(item, kind);
            this.message = message;
            this.index = index;
        }

        @Override
        boolean isLocal() {
            return false;
        }

        @Override
        void complete(LeaseTime time) {
            message.complete(index, time);
        }

        @Override
        void fail(Throwable failure) {
            message.fail(failure);
        }
    }

    /** A message from another node. */
    static final class PeerMessage {
        final CompletableFuture<byte[]> response = new CompletableFuture<>();
        final List<LeaseRequest> requests;
        private final AtomicInteger pending;
        private final LeaseTime[] times;
        private int incomplete;

        /** @param pending counts the incomplete requests, including this message's requests */
        PeerMessage(List<LeaseItem> items, LeaderCall kind, AtomicInteger pending) {
            this.pending = pending;
            LeaseRequest[] batch = new LeaseRequest[items.size()];
            Arrays.setAll(batch, index -> new Peer(items.get(index), kind, this, index));
            this.requests = List.of(batch);
            this.times = new LeaseTime[batch.length];
            this.incomplete = batch.length;
        }

        private void complete(int index, LeaseTime time) {
            times[index] = time;
            incomplete--;
            if (incomplete == 0 && response.complete(LeaseTimesCodec.encodeResponse(Arrays.asList(times)))) {
                pending.addAndGet(-times.length);
            }
        }

        void fail(Throwable failure) {
            if (response.completeExceptionally(failure)) {
                pending.addAndGet(-times.length);
            }
        }
    }
}
