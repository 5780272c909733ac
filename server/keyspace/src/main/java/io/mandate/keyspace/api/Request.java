package io.mandate.keyspace.api;

import org.jspecify.annotations.Nullable;

/**
 * A command, and optionally an id with which it is applied once however often it is sent (invariant S3 in
 * ARCHITECTURE.md).
 *
 * @param authVersion the {@link AuthState#version} by which the caller may do this; the request is refused if that is
 *     out of date when it is applied (A1)
 * @param answerBound not part of the request's encoding: the batch has it, if its format allows
 */
public record Request(Command command, @Nullable RequestId id, long authVersion, AnswerBound answerBound) {
    /** The version of a node's own requests, which need no permission. */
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
     * @param sessionId a lease of the client. The answers are kept until it ends; as that is a replicated command, no
     *     late retry can be applied a second time
     * @param sequence from 1, higher for each further request; the answers of the
     *     {@link KeyspaceLimits#answersPerSessionMax} highest numbers are kept
     * @param owner a hash of the user's name, or 0: a user never gets the answer that was kept for another one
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
