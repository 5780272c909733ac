package io.mandate.keyspace.api;

import org.jspecify.annotations.Nullable;

/**
 * A command, and optionally an id with which it is applied once however often it is sent (invariant S3 in
 * ARCHITECTURE.md).
 *
 * @param authVersion the {@link AuthState#version} against which the caller's permissions were checked. The request is
 *     refused if that version is out of date when it is applied (invariant A1)
 * @param answerBound the size limit of the response. It is not encoded with the request, but in the enclosing batch, if
 *     the batch's format allows that
 */
public record Request(Command command, @Nullable RequestId id, long authVersion, AnswerBound answerBound) {
    /** The {@code authVersion} of a node's own requests, which need no permission. */
    public static final long UNCHECKED = 0;

    /** A request without a bound of its own for its answer. */
    public Request(Command command, @Nullable RequestId id, long authVersion) {
        this(command, id, authVersion, AnswerBound.NONE);
    }

    /** A request that needs no permission. */
    public Request(Command command, @Nullable RequestId id) {
        this(command, id, UNCHECKED);
    }

    /** A request without an id, which is applied as often as it is sent. */
    public static Request of(Command command) {
        return new Request(command, null);
    }

    public Request with(AnswerBound bound) {
        return bound.equals(answerBound) ? this : new Request(command, id, authVersion, bound);
    }

    /**
     * Identifies a request within a client session.
     *
     * @param sessionId the id of one of the client's leases. The answers are kept until that lease ends. Its end is a
     *     replicated command, after which all replicas refuse the session's requests, so no late retry can be applied a
     *     second time
     * @param sequence from 1, higher for each further request; the answers of the
     *     {@link KeyspaceLimits#answersPerSessionMax} highest numbers are kept
     * @param owner a hash of the user's name, or 0 for none. It ensures that a user never gets an answer that was kept
     *     for another user
     */
    public record RequestId(long sessionId, long sequence, long owner) {
        /** An id without an owner. */
        public RequestId(long sessionId, long sequence) {
            this(sessionId, sequence, 0);
        }

        public RequestId {
            if (sequence < 1) {
                throw new IllegalArgumentException("request sequence " + sequence + " is below 1");
            }
        }
    }
}
