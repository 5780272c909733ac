package io.mandate.cli.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * Why one member of a store did not answer a request. The message is in plain words, because gRPC often says only "io
 * exception".
 */
public final class MemberFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private static final String NO_LEADER = "etcdserver: no leader";

    /**
     * The text with which a store refuses a change of members. Only the text distinguishes this refusal from a lost
     * connection, which has the same status code.
     */
    private static final String UNHEALTHY = "etcdserver: unhealthy cluster";

    private final Status status;
    private final boolean sent;

    /** @param sent whether the request was sent on a connection */
    MemberFailure(String address, Status status, boolean sent) {
        super(address + " " + why(status, sent));
        this.status = status;
        this.sent = sent;
    }

    private static String why(Status status, boolean sent) {
        boolean late = status.getCode() == Status.Code.DEADLINE_EXCEEDED;
        if (isNoLeader(status)) {
            return "has no leader";
        }
        if (sent) {
            return late ? "did not answer in time" : "failed (" + words(status) + ")";
        }
        return "cannot be reached (" + (late ? "no connection in time" : words(status)) + ")";
    }

    /** Whether a member refused because it knows no leader, which it checks before anything else. */
    static boolean isNoLeader(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE && NO_LEADER.equals(status.getDescription());
    }

    /**
     * Describes a status in plain words. A failure on the client's side has a cause, whose message is preferred because
     * it says more.
     */
    public static String words(Status status) {
        Throwable cause = status.getCause();
        while (cause != null && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause != null && cause.getMessage() != null) {
            return cause.getMessage();
        }
        return status.getDescription() == null
                ? status.getCode().toString()
                : status.getDescription().lines().findFirst().orElse(""); // the rest names Netty's handlers
    }

    /**
     * Returns true if this failure is the final result of the request: the member has refused it, the login has failed,
     * or the call was cancelled. Returns false if another member should be tried.
     */
    boolean isAnswer() {
        return switch (status.getCode()) {
            case UNAVAILABLE -> isUnhealthy();
            case DEADLINE_EXCEEDED -> false;
            case CANCELLED, UNAUTHENTICATED -> true;
            default -> sent;
        };
    }

    /** Whether the request may have taken effect, or may still do so. */
    boolean mayHaveHadEffect() {
        return sent
                && !isNoLeader(status)
                && !isUnhealthy()
                && switch (status.getCode()) {
                    case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, INTERNAL -> true;
                    default -> false;
                };
    }

    private boolean isUnhealthy() {
        return UNHEALTHY.equals(status.getDescription());
    }

    boolean isRefusedConnection() {
        return !sent && status.getCode() != Status.Code.DEADLINE_EXCEEDED;
    }

    boolean isHeard() {
        return sent && status.getCode() != Status.Code.DEADLINE_EXCEEDED;
    }

    boolean isSent() {
        return sent;
    }

    Status status() {
        return status;
    }

    /** Returns the exception for a write that may have taken effect, whose message says that the outcome is unknown. */
    StatusRuntimeException asUnknown() {
        return status.withDescription(getMessage()
                        + ": it is unknown whether the write took effect or still will; read before you repeat it")
                .asRuntimeException();
    }
}
