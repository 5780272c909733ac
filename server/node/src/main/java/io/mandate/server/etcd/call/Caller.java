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

    /** Completes with the version of the users by which a requirement is met; at once if this node knows that it is. */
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
     * As {@link #authorize}, also by users that are out of date: for what shows no data, and is needed without a
     * majority.
     */
    public CompletableFuture<Long> authorizeLocally(Requirement requirement) {
        return access.verified(credentials)
                .thenApply(verified -> check(requirement))
                .exceptionallyCompose(refused ->
                        isFinal(refused) ? CompletableFuture.failedFuture(refused) : authorizeLatest(requirement));
    }

    /** Without a leader the node cannot learn of a token, and its client had better log in again. */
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

    /** A node that has just started may still be before the entry that enabled authentication. */
    private boolean isCurrent(long version) {
        return access.groupZero().hasCaughtUp() && version >= group.keyspace().authFence();
    }

    /** Reads if the requirement is met before, and still afterwards. */
    public <T> CompletableFuture<T> read(Requirement requirement, Supplier<CompletableFuture<T>> read) {
        return authorize(requirement)
                .thenCompose(version -> read.get()
                        .thenCompose(result -> isCurrent(version)
                                ? CompletableFuture.completedFuture(result)
                                : authorizeLatest(requirement).thenApply(again -> result)));
    }

    /**
     * As {@link #authorize}, for a write; at once while authentication is off, since the keyspace checks the version.
     */
    CompletableFuture<Long> authorizeWrite(Request request) {
        AuthState known = access.auth();
        return known.isEnabled()
                ? authorize(Requirement.of(request))
                : CompletableFuture.completedFuture(known.version());
    }

    /** A request id bound to the user as last authorized, so that nobody else gets its recorded answer. */
    Request.@Nullable RequestId own(Request.@Nullable RequestId id) {
        return id == null || user.isEmpty()
                ? id
                : new Request.RequestId(id.sessionId(), id.sequence(), Sha256.id(user));
    }

    // For streams, which outlive their tokens.

    /** False while the group has data from after a change of users that this node does not know yet. */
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
