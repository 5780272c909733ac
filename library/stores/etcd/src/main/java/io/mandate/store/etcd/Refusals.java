package io.mandate.store.etcd;

import io.grpc.Status;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Classifies the gRPC errors of etcd and Mandate, for example as retryable or as too large, and supplies remedies. The
 * status codes are too coarse for that, so it also matches the error texts, as other etcd clients do.
 */
final class Refusals {
    /** The largest answer that a channel accepts. */
    static final int RESPONSE_BYTES_MAX = 64 << 20;

    /** The retryable status codes: the request's outcome is unknown, or another attempt may succeed. */
    private static final Set<Status.Code> WORTH_REPEATING = Set.of(
            Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.CANCELLED,
            Status.Code.UNKNOWN,
            Status.Code.INTERNAL,
            Status.Code.ABORTED,
            Status.Code.RESOURCE_EXHAUSTED);

    /** The error for a full database, which needs an operator. etcd may have applied the write that reports it. */
    private static final String NO_SPACE = "database space exceeded";

    private static final String TOO_MANY_OPERATIONS = "etcdserver: too many operations in txn request";

    private Refusals() {}

    /**
     * Whether the store rejected the request as malformed or too large, and so did nothing. Use it only for requests
     * with short responses, because an oversized response also counts as too large.
     */
    static boolean isRefused(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        return status.getCode() == Status.Code.INVALID_ARGUMENT || isTooLarge(status);
    }

    static boolean isNoSuchLease(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.NOT_FOUND;
    }

    /** Whether a later attempt, or another member, may succeed. */
    static boolean isWorthRepeating(Status status) {
        if (says(status, NO_SPACE) || isTooLarge(status)) {
            return false;
        }
        // Also retry two errors of new members. A member that was removed and added again is a learner at the same
        // address. One that has just joined reports "not capable" until it knows the cluster's version.
        return WORTH_REPEATING.contains(status.getCode())
                || says(status, "etcdserver: rpc not supported for learner", "etcdserver: not capable");
    }

    /** Whether a request or its answer has more bytes or operations than one side accepts. */
    static boolean isTooLarge(Status status) {
        return says(
                status,
                TOO_MANY_OPERATIONS,
                "etcdserver: request is too large",
                "grpc: received message larger than max",
                "gRPC message exceeds maximum size",
                "mandate: the answer would be larger than");
    }

    /** Returns advice to append to the error message, with a leading space, or an empty string if there is none. */
    static String remedy(Status status) {
        if (says(status, NO_SPACE)) {
            return " (delete keys, compact and defragment it, or raise its --quota-backend-bytes; then run"
                    + " 'etcdctl alarm disarm')";
        }
        if (says(status, TOO_MANY_OPERATIONS)) {
            return " (change fewer keys at once, or raise its --max-txn-ops)";
        }
        if (isTooLarge(status)) {
            return " (write or list less at once: its --max-request-bytes bounds a request, and this client accepts"
                    + " answers of " + RESPONSE_BYTES_MAX + " bytes)";
        }
        if (says(status, "etcdserver: corrupt cluster")) {
            return " ('etcdctl alarm list' names the member whose data differ: replace it)";
        }
        return status.getCode() == Status.Code.PERMISSION_DENIED
                ? " (an election NAME needs readwrite for the prefixes NAME/ and mandate/history/NAME)"
                : "";
    }

    private static boolean says(Status status, String... words) {
        String text = status.getDescription();
        return text != null && Stream.of(words).anyMatch(text::contains);
    }
}
