package io.mandate.server.etcd.call;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Status;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.server.auth.Grants;
import io.mandate.server.files.Sha256;
import io.mandate.server.raft.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client behind one gRPC call to one group. Services use it to authorize each read and write; a denied one fails
 * its future with etcd's error. Thread-safe.
 *
 * <p>Permissions are checked against the local replica of group 0, which may be stale. Two rules make that safe. A
 * request is denied only after a read barrier has brought the replica up to date. And it is accepted only if the
 * version of the users that allowed it is at least the group's {@linkplain io.mandate.keyspace.Keyspace#authFence auth
 * fence}, a minimum that each change of users raises in all groups before it is acknowledged. A write carries its
 * version through the log, and a read compares it afterwards (invariant A1 in ARCHITECTURE.md; see
 * docs/internals/keyspace.md).
 */
public final class Caller {
    private final AccessControl access;
    private final Replica group;
    private final Credentials credentials;
    private final Context call = Context.current();

    /** Who the client was at the last check; empty for nobody. */
    private volatile String user = "";

    Caller(AccessControl access, Replica group, Credentials credentials) {
        this.access = access;
        this.group = group;
        this.credentials = credentials;
    }

    /** Whether the call has a token, valid or not. */
    public boolean hasToken() {
        return credentials.token() != null;
    }

    /** Whether the call was cancelled, or its deadline has passed: nobody would read the response. */
    public boolean hasLeft() {
        // The timer that cancels a call at its deadline runs late on a loop that is busy.
        Deadline deadline = call.getDeadline();
        return call.isCancelled() || (deadline != null && deadline.isExpired());
    }

    /**
     * Checks that the client meets a requirement, and completes with the version of the users against which it was
     * checked. It needs no read barrier if this node's data are current enough and allow the request.
     */
    public CompletableFuture<Long> authorize(Requirement requirement) {
        AuthState known = access.auth();
        if (!known.isEnabled() && isCurrent(known.version())) {
            return CompletableFuture.completedFuture(known.version());
        }
        if (!isUpToDate()
                || (requirement.kind() == Requirement.Kind.LEASE
                        && !group.status().isLeader())) {
            return authorizeLatest(requirement);
        }
        return authorizeLocally(requirement);
    }

    /**
     * As {@link #authorize}, but also accepts a request on the basis of local users that may be out of date. It is for
     * requests that show no data, and must work without a majority.
     */
    public CompletableFuture<Long> authorizeLocally(Requirement requirement) {
        return access.verified(credentials)
                .thenApply(verified -> check(requirement))
                .exceptionallyCompose(refused ->
                        isFinal(refused) ? CompletableFuture.failedFuture(refused) : authorizeLatest(requirement));
    }

    /**
     * Whether a refusal is returned at once, instead of being checked again after a read barrier. That is so for an
     * invalid token while there is no leader: the node cannot learn of the token then, so the client should log in
     * again.
     */
    private boolean isFinal(Throwable refused) {
        return Status.fromThrowable(refused).getCode() == Status.Code.UNAUTHENTICATED
                && !access.groupZero().status().hasLeader();
    }

    /** As {@link #authorize}, after a read barrier. */
    public CompletableFuture<Long> authorizeLatest(Requirement requirement) {
        return CompletableFuture.allOf(
                        access.groupZero().readBarrier(), group.readBarrier(), access.verified(credentials))
                .thenApply(caughtUp -> check(requirement));
    }

    /** As {@link #authorize}, on this thread and by what this node knows now; throws the refusal. */
    public long check(Requirement requirement) {
        AuthState auth = access.auth();
        if (auth.isEnabled()) {
            user = access.identify(credentials, auth);
            Status refusal = refusal(auth, requirement);
            if (!refusal.isOk()) {
                throw refusal.asRuntimeException();
            }
        }
        return auth.version();
    }

    private Status refusal(AuthState auth, Requirement requirement) {
        if (user.isEmpty()) {
            return EtcdErrors.of(Reason.USER_NAME_EMPTY);
        }
        Grants grants = access.grants(auth, user);
        if (grants.hasRole(AuthState.ROOT) || requirement.rule().test(grants, group.keyspace())) {
            return Status.OK;
        }
        return requirement.kind() == Requirement.Kind.ADMINISTRATION
                        && !auth.users().containsKey(user)
                ? EtcdErrors.of(Reason.USER_NOT_FOUND)
                : EtcdErrors.PERMISSION_DENIED;
    }

    /**
     * Whether a version of the users is recent enough for this group: it is at least the group's auth fence, and group
     * 0 has caught up since the node's start. Until then, the node may not have applied the entry that enabled
     * authentication.
     */
    private boolean isCurrent(long version) {
        return access.groupZero().hasCaughtUp() && version >= group.keyspace().authFence();
    }

    /**
     * Authorizes a read, and runs it. If the users may have changed meanwhile, it authorizes the read again before it
     * returns the result.
     */
    public <T> CompletableFuture<T> read(Requirement requirement, Supplier<CompletableFuture<T>> read) {
        return authorize(requirement)
                .thenCompose(version -> read.get()
                        .thenCompose(result -> isCurrent(version)
                                ? CompletableFuture.completedFuture(result)
                                : authorizeLatest(requirement).thenApply(again -> result)));
    }

    /**
     * As {@link #authorize}, for a write. While authentication is off it completes at once, because the keyspace checks
     * the version of the users when it applies the write.
     */
    CompletableFuture<Long> authorizeWrite(Request request) {
        AuthState known = access.auth();
        return known.isEnabled()
                ? authorize(Requirement.of(request))
                : CompletableFuture.completedFuture(known.version());
    }

    /**
     * Binds a request id to the user as last authorized, so that no other user gets its recorded answer. Returns the
     * argument if it is null or there is no user.
     */
    Request.@Nullable RequestId own(Request.@Nullable RequestId id) {
        return id == null || user.isEmpty()
                ? id
                : new Request.RequestId(id.sessionId(), id.sequence(), Sha256.id(user));
    }

    // For streams, which outlive their tokens.

    /**
     * Whether this node's users and roles are recent enough for the group. It is false while the group has data that
     * were written after a change of users which this node has not applied yet.
     */
    public boolean isUpToDate() {
        return isCurrent(access.auth().version());
    }

    /** Why the user, as last authorized, may no longer read these keys; OK if they still may. */
    public Status mayStillRead(KeyRange keys) {
        AuthState auth = access.auth();
        if (!auth.isEnabled()) {
            return Status.OK;
        }
        if (credentials.token() == null) {
            user = access.nameOf(credentials); // the stream may be older than authentication
        }
        return refusal(auth, Requirement.read(keys));
    }

    /** The user as last authorized; empty while authentication is not enabled. */
    public String user() {
        return access.auth().isEnabled() ? user : "";
    }

    /** Whether the user, as last authorized, meets a requirement now. */
    public boolean meets(Requirement requirement) {
        AuthState auth = access.auth();
        return !auth.isEnabled() || refusal(auth, requirement).isOk();
    }

    /** Runs a task when the call has ended, with its answer sent or not; at once if it has. */
    void onEnd(Runnable task) {
        call.addListener(ended -> task.run(), Runnable::run);
    }

    /** Runs a task after each change of users or roles, until the call ends. Must be called in the call's context. */
    public void onChange(Runnable task) {
        access.onChange(task);
    }
}
