package io.mandate.server.raft;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A request failed, or its outcome is unknown. Has no stack trace: it is an expected result, and may be frequent. */
public final class ReplicationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The kind of failure. */
    public enum Kind {
        /** No leader was known; the request was not sent. */
        NO_LEADER(1, false),
        /** The leader was lost while the request was in flight. */
        LEADER_CHANGED(2, true),
        /** There was no response within the request timeout. */
        TIMED_OUT(3, true),
        /** Too many proposals are waiting; the request was not sent. */
        TOO_MANY_REQUESTS(4, false),
        /** The encoded request is larger than the limit; it was not sent. */
        REQUEST_TOO_LARGE(5, false),
        /** The call is for the leader only, and this node is not the leader. */
        NOT_LEADER(6, false),
        /** Leadership cannot be transferred to that member. */
        BAD_TRANSFEREE(7, false),
        /** This node is stopping. */
        STOPPED(8, true),
        /** A change of members names one that does not exist. */
        MEMBER_NOT_FOUND(9, false),
        /** Another member has the peer URL. */
        PEER_URL_EXISTS(10, false),
        /** The cluster already has the maximum number of members. */
        TOO_MANY_MEMBERS(11, false),
        /** The cluster already has the maximum number of learners. */
        TOO_MANY_LEARNERS(12, false),
        /** Only a learner can be promoted. */
        NOT_A_LEARNER(13, false),
        /** The learner to be promoted has not caught up. */
        LEARNER_NOT_READY(14, false),
        /** After the change of members, too few of them would have started. */
        NOT_ENOUGH_STARTED(15, false),
        /** After the change of members, too few of them would be connected. */
        UNHEALTHY(16, false);

        private final int code;
        private final boolean indeterminate;

        Kind(int code, boolean indeterminate) {
            this.code = code;
            this.indeterminate = indeterminate;
        }

        /** The code on the peer wire: 1 or more. */
        public int code() {
            return code;
        }

        public static Kind ofCode(int code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new IllegalArgumentException("no kind of failure has code " + code);
        }

        /** Whether the command may have been applied, or may be applied later. */
        public boolean isIndeterminate() {
            return indeterminate;
        }
    }

    private final Kind kind;

    public ReplicationException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** The failure of a call that only the leader answers. */
    public static ReplicationException notLeader() {
        return new ReplicationException(Kind.NOT_LEADER, "this node is not the leader");
    }

    public static ReplicationException stopping() {
        return new ReplicationException(Kind.STOPPED, "this node is stopping");
    }

    /** The failure of a future, without the {@link CompletionException} that a dependent stage wraps around it. */
    public static Throwable causeOf(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
        return cause == null ? failure : cause;
    }

    /** The kind of a future's failure; null if it is not a replication exception. */
    public static @Nullable Kind kindOf(Throwable failure) {
        return causeOf(failure) instanceof ReplicationException known ? known.kind : null;
    }
}
