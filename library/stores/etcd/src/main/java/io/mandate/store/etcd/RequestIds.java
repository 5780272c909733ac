package io.mandate.store.etcd;

import io.grpc.Metadata;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Assigns ids to write requests, so that a Mandate server applies a retried request only once and returns the first
 * response again. Only the first three attempts carry the id, and etcd ignores it, so callers must still handle an
 * unknown outcome. Thread-safe.
 *
 * <p>An id consists of a lease id and a sequence number, because the server keeps the responses with the lease. Ids are
 * used only for leases that this client has granted, because two clients that numbered requests on one lease would
 * receive each other's responses.
 */
final class RequestIds {
    private static final int NUMBERED_ATTEMPTS = 3;

    private final Map<Long, AtomicLong> sequences = new ConcurrentHashMap<>();

    /** Enables request ids for a lease. Call it when this client has been granted the lease. */
    void begin(long leaseId) {
        sequences.put(leaseId, new AtomicLong());
    }

    /**
     * Returns the metadata for each attempt of one request.
     *
     * @param leaseId the id of any lease, or 0 for none
     */
    Unary.OfAttempt<Metadata> of(long leaseId) {
        AtomicLong ownLease = sequences.get(leaseId);
        if (ownLease == null) {
            return attempt -> StoreMetadata.none();
        }
        long sequence = ownLease.incrementAndGet();
        // The server refuses an id that is older than those it remembers, which leaves the outcome unknown. So later
        // attempts carry no id, and the callers read the key instead.
        return attempt ->
                attempt <= NUMBERED_ATTEMPTS ? StoreMetadata.requestId(leaseId, sequence) : StoreMetadata.none();
    }

    void forget(long leaseId) {
        sequences.remove(leaseId);
    }
}
