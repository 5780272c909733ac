package io.mandate.server.etcd.call;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.KeyspaceReleasedException;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.PinRevokedException;
import io.mandate.keyspace.api.RequestRules;
import io.mandate.server.loop.Stall;
import io.mandate.server.meter.GoNames;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.ReplicationException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC status of every error. Clients match on the texts, so they are etcd's to the letter. */
public final class EtcdErrors {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdErrors.class);

    public static final Status SORT_OPTION = invalid("invalid sort option");
    public static final Status EMPTY_OPERATION = invalid("key not found");

    /** etcd treats an unknown relation as one that always holds; a compare that is not understood must not succeed. */
    public static final Status UNKNOWN_COMPARE =
            Status.INVALID_ARGUMENT.withDescription("mandate: unknown result or target in compare");

    public static final Status UNKNOWN_ALARM_ACTION =
            Status.INVALID_ARGUMENT.withDescription("mandate: unknown action or kind of alarm");
    public static final Status TTL_TOO_LARGE = Status.OUT_OF_RANGE.withDescription("etcdserver: too large lease TTL");

    public static final Status COMPACTED =
            Status.OUT_OF_RANGE.withDescription("etcdserver: mvcc: required revision has been compacted");
    static final Status NO_SPACE =
            Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded");
    public static final Status NO_LEADER = Status.UNAVAILABLE.withDescription("etcdserver: no leader");
    public static final Status PEER_URLS_INVALID = invalid("given member URLs are invalid");
    public static final Status PEER_URL_OF_ANY_ADDRESS = Status.INVALID_ARGUMENT.withDescription(
            "mandate: 0.0.0.0 and [::] are where a node listens, not where others reach it: name the member's host or"
                    + " address in its peer URL");
    public static final Status AUTH_NOT_ENABLED =
            Status.FAILED_PRECONDITION.withDescription("etcdserver: authentication is not enabled");

    public static final Status AUTH_FAILED = invalid("authentication failed, invalid user ID or password");
    public static final Status NO_PASSWORD_USER =
            Status.UNKNOWN.withDescription("auth: authentication failed, password was given for no password user");
    public static final Status PASSWORD_TOO_LONG =
            Status.UNKNOWN.withDescription("bcrypt: password length exceeds 72 bytes");
    public static final Status VERIFY_ONLY =
            Status.UNKNOWN.withDescription("auth: token signing attempted with verify-only key");
    public static final Status LOGIN_THROTTLED = Status.RESOURCE_EXHAUSTED.withDescription(
            "mandate: too many failed logins of this user or from this address: try again in a minute");
    static final Status INVALID_TOKEN = Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");
    static final Status OLD_AUTH_REVISION = invalid("revision of auth store is old");
    static final Status PERMISSION_DENIED = Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");

    /** etcd's code on the wire is UNKNOWN; clients match on the text. */
    public static final Status TOO_MANY_REQUESTS = Status.UNKNOWN.withDescription("etcdserver: too many requests");

    private static final String OR_MORE_HEAP = ", or give the nodes a larger heap (-Xmx in MANDATE_JAVA_OPTS)";

    private static final String LARGER_THAN = "mandate: the answer would be larger than ";

    static final Status MESSAGE_TOO_LARGE = Status.RESOURCE_EXHAUSTED.withDescription(
            LARGER_THAN + Integer.MAX_VALUE + " bytes, the most that a gRPC message has: read in pages (limit)");

    private EtcdErrors() {}

    /**
     * The status for a stalled member. It avoids "no leader", at which etcd's client ends its watches instead of
     * resuming them on another member.
     */
    public static Status of(Stall stall) {
        return Status.UNAVAILABLE.withDescription("mandate: " + stall.description() + ": use another member");
    }

    private static Status invalid(String text) {
        return Status.INVALID_ARGUMENT.withDescription("etcdserver: " + text);
    }

    public static Status of(RequestRules.Violation violation) {
        return switch (violation) {
            case KEY_NOT_PROVIDED -> invalid("key is not provided");
            case VALUE_PROVIDED -> invalid("value is provided");
            case LEASE_PROVIDED -> invalid("lease is provided");
            case TOO_MANY_OPERATIONS -> invalid("too many operations in txn request");
            case DUPLICATE_KEY -> invalid("duplicate key given in txn request");
        };
    }

    public static Status of(Outcome.Refused.Reason reason) {
        return switch (reason) {
            case KEY_NOT_FOUND -> invalid("key not found");
            case LEASE_NOT_FOUND -> Status.NOT_FOUND.withDescription("etcdserver: requested lease not found");
            case LEASE_EXISTS -> Status.FAILED_PRECONDITION.withDescription("etcdserver: lease already exists");
            case REVISION_COMPACTED -> COMPACTED;
            case REVISION_IN_FUTURE ->
                Status.OUT_OF_RANGE.withDescription("etcdserver: mvcc: required revision is a future revision");
            case NO_SPACE -> NO_SPACE;
            case CORRUPT -> Status.DATA_LOSS.withDescription("etcdserver: corrupt cluster");
            case REQUEST_FORGOTTEN ->
                Status.ABORTED.withDescription(
                        "mandate: the response to this request id is no longer kept, so the request was not "
                                + "applied now: read the keys to see whether it was applied before");
            case STALE_TERM -> Status.UNAVAILABLE.withDescription("etcdserver: leader changed");
            case STALE_AUTH -> OLD_AUTH_REVISION;
            case NO_ROOT_USER -> precondition("root user does not exist");
            case NO_ROOT_ROLE -> precondition("root user does not have root role");
            case USER_NAME_EMPTY -> invalid("user name is empty");
            case USER_EXISTS -> precondition("user name already exists");
            case USER_NOT_FOUND -> precondition("user name not found");
            case ROLE_NAME_EMPTY -> invalid("role name is empty");
            case ROLE_EXISTS -> precondition("role name already exists");
            case ROLE_NOT_FOUND -> precondition("role name not found");
            case ROLE_NOT_GRANTED -> precondition("role is not granted to the user");
            case PERMISSION_NOT_GIVEN -> invalid("permission not given");
            case PERMISSION_NOT_GRANTED -> precondition("permission is not granted to the role");
            case INVALID_AUTH_CHANGE -> invalid("invalid auth management");
            case AUTH_LIMIT ->
                Status.FAILED_PRECONDITION.withDescription("mandate: the limits are " + AuthState.NAME_CHARS_MAX
                        + " characters in a name, " + AuthState.NAMES_MAX + " users or roles, and "
                        + AuthState.GRANTS_MAX + " grants to each: shorten the name, or remove some");
            case ANSWER_TOO_LARGE ->
                Status.RESOURCE_EXHAUSTED.withDescription(
                        "mandate: the answer is too large for the leader's memory, so the request was not applied");
            case ANSWER_LOST ->
                Status.UNKNOWN.withDescription("mandate: the request was applied, but its answer is too large for"
                        + " this node's memory or the leader's: read the keys in pages");
        };
    }

    public static Status readTooLarge(long bytesMax) {
        return tooLarge(bytesMax, ": read in pages (limit), ask for keys_only or count_only");
    }

    public static Status writeTooLarge(long bytesMax) {
        return tooLarge(
                bytesMax,
                ", or than the leader's bound, so the request was not applied: leave out prev_kv, give ranges a limit,"
                        + " split the request");
    }

    private static Status tooLarge(long bytesMax, String remedy) {
        return Status.RESOURCE_EXHAUSTED.withDescription(LARGER_THAN + bytesMax + " bytes (keys, values, and "
                + AnswerSize.KEY_VALUE_BYTES + " bytes for each)" + remedy + OR_MORE_HEAP);
    }

    public static Status of(ReplicationException.Kind kind) {
        return switch (kind) {
            case NO_LEADER, TIMED_OUT -> unavailable("request timed out");
            case LEADER_CHANGED -> unavailable("request timed out, possibly due to previous leader failure");
            case TOO_MANY_REQUESTS -> TOO_MANY_REQUESTS;
            case REQUEST_TOO_LARGE -> invalid("request is too large");
            case NOT_LEADER -> precondition("not leader");
            case BAD_TRANSFEREE -> precondition("bad leader transferee");
            case MEMBER_NOT_FOUND -> Status.NOT_FOUND.withDescription("etcdserver: member not found");
            case PEER_URL_EXISTS -> precondition("Peer URLs already exists");
            case TOO_MANY_MEMBERS ->
                Status.FAILED_PRECONDITION.withDescription(
                        "mandate: too many members in cluster: remove one before you add another");
            case TOO_MANY_LEARNERS -> precondition("too many learner members in cluster");
            case NOT_A_LEARNER -> precondition("can only promote a learner member");
            case LEARNER_NOT_READY -> precondition("can only promote a learner member which is in sync with leader");
            case NOT_ENOUGH_STARTED -> precondition("re-configuration failed due to not enough started members");
            case UNHEALTHY -> unavailable("unhealthy cluster");
            case STOPPED -> unavailable("server stopped");
        };
    }

    private static Status precondition(String text) {
        return Status.FAILED_PRECONDITION.withDescription("etcdserver: " + text);
    }

    private static Status unavailable(String text) {
        return Status.UNAVAILABLE.withDescription("etcdserver: " + text);
    }

    /**
     * Converts a refusal to the form in which etcd refuses defragmentation, hashes and snapshots. There etcd returns
     * the errors of its package {@code auth}, which have other texts and the code UNKNOWN.
     */
    public static Status withoutCode(Status refusal) {
        String text = String.valueOf(refusal.getDescription());
        return refusal.getCode() == Status.Code.UNAVAILABLE || refusal.equals(OLD_AUTH_REVISION)
                ? refusal
                : Status.UNKNOWN.withDescription(
                        text.replace("etcdserver:", "auth:").replace("name not found", "not found"));
    }

    /**
     * Formats a status as Go prints it, because etcd's clients compare the reason of a canceled watch with that text.
     */
    public static String asGoError(Status status) {
        return "rpc error: code = " + GoNames.of(status.getCode().name()) + " desc = " + status.getDescription();
    }

    /** The status of a failure. An unexpected one is logged, and the client learns nothing of it. */
    public static Status of(Throwable failure) {
        Throwable cause = ReplicationException.causeOf(failure);
        if (cause instanceof ReplicationException known) {
            return of(known.kind());
        }
        if (cause instanceof StatusRuntimeException || cause instanceof StatusException) {
            return Status.fromThrowable(cause);
        }
        if (cause instanceof KeyspaceReleasedException || cause instanceof PinRevokedException) {
            return Status.UNAVAILABLE.withDescription("mandate: " + cause.getMessage());
        }
        if (cause instanceof CancellationException) {
            return Status.CANCELLED.withDescription("etcdserver: request canceled");
        }
        if (cause instanceof RejectedExecutionException) {
            return TOO_MANY_REQUESTS;
        }
        LOG.error("request-failed cause={}", Quoted.of(cause), cause);
        return Status.INTERNAL
                .withDescription("mandate: the request has failed; the log of the node says why")
                .withCause(cause);
    }
}
