package io.mandate.store.etcd;

import io.grpc.Metadata;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Request ids, by which Mandate applies a request once however often it is sent, and repeats the first answer. They are
 * counted for each lease, because the store keeps the answers with the lease; and only for leases granted here, because
 * another connection would count from 1 as well, and get the answers to this one's requests. An etcd ignores them.
 * Thread-safe.
 */
final class RequestIds {
    private static final int NUMBERED_ATTEMPTS = 3;

    private final Map<Long, AtomicLong> sequences = new ConcurrentHashMap<>();

    /** Call it when a lease was granted to this connection. */
    void begin(long leaseId) {
        sequences.put(leaseId, new AtomicLong());
    }

    /**
     * The metadata of one request's attempts.
     *
     * @param leaseId of any lease; 0 for none
     */
    Unary.OfAttempt<Metadata> of(long leaseId) {
        AtomicLong ownLease = sequences.get(leaseId);
        if (ownLease == null) {
            return attempt -> StoreMetadata.none();
        }
        long sequence = ownLease.incrementAndGet();
        // The store refuses ids older than those that it remembers, which leaves the outcome open. Later attempts have
        // no
        // id, and the callers read the key.
        return attempt ->
                attempt <= NUMBERED_ATTEMPTS ? StoreMetadata.requestId(leaseId, sequence) : StoreMetadata.none();
    }

    void forget(long leaseId) {
        sequences.remove(leaseId);
    }
}
