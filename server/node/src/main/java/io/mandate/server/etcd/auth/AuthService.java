package io.mandate.server.etcd.auth;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.AuthDisableRequest;
import io.mandate.etcdapi.AuthDisableResponse;
import io.mandate.etcdapi.AuthEnableRequest;
import io.mandate.etcdapi.AuthEnableResponse;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthRoleAddRequest;
import io.mandate.etcdapi.AuthRoleAddResponse;
import io.mandate.etcdapi.AuthRoleDeleteRequest;
import io.mandate.etcdapi.AuthRoleDeleteResponse;
import io.mandate.etcdapi.AuthRoleGetRequest;
import io.mandate.etcdapi.AuthRoleGetResponse;
import io.mandate.etcdapi.AuthRoleGrantPermissionRequest;
import io.mandate.etcdapi.AuthRoleGrantPermissionResponse;
import io.mandate.etcdapi.AuthRoleListRequest;
import io.mandate.etcdapi.AuthRoleListResponse;
import io.mandate.etcdapi.AuthRoleRevokePermissionRequest;
import io.mandate.etcdapi.AuthRoleRevokePermissionResponse;
import io.mandate.etcdapi.AuthStatusRequest;
import io.mandate.etcdapi.AuthStatusResponse;
import io.mandate.etcdapi.AuthUserAddRequest;
import io.mandate.etcdapi.AuthUserAddResponse;
import io.mandate.etcdapi.AuthUserChangePasswordRequest;
import io.mandate.etcdapi.AuthUserChangePasswordResponse;
import io.mandate.etcdapi.AuthUserDeleteRequest;
import io.mandate.etcdapi.AuthUserDeleteResponse;
import io.mandate.etcdapi.AuthUserGetRequest;
import io.mandate.etcdapi.AuthUserGetResponse;
import io.mandate.etcdapi.AuthUserGrantRoleRequest;
import io.mandate.etcdapi.AuthUserGrantRoleResponse;
import io.mandate.etcdapi.AuthUserListRequest;
import io.mandate.etcdapi.AuthUserListResponse;
import io.mandate.etcdapi.AuthUserRevokeRoleRequest;
import io.mandate.etcdapi.AuthUserRevokeRoleResponse;
import io.mandate.etcdapi.AuthenticateRequest;
import io.mandate.etcdapi.AuthenticateResponse;
import io.mandate.etcdapi.Permission;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.AuthChange.Kind;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.call.RequestMetadata;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.ResponseTranslation;
import io.mandate.server.etcd.call.UnaryResponses;
import io.mandate.server.etcd.call.Writes;
import io.mandate.server.raft.Replica;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The Auth service. Users and roles are in group 0, and count in all groups, whichever group a call names. */
public final class AuthService extends AuthGrpc.AuthImplBase {
    private final List<Replica> groups;
    private final Writes groupZeroWrites;
    private final AccessControl access;
    private final Logins logins;
    private final Headers headers;

    public AuthService(
            List<Replica> groups, Writes groupZeroWrites, AccessControl access, Logins logins, Headers headers) {
        this.groups = groups;
        this.groupZeroWrites = groupZeroWrites;
        this.access = access;
        this.logins = logins;
        this.headers = headers;
    }

    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> responses) {
        UnaryResponses.send(
                logins.logIn(
                        request.getName(),
                        request.getPassword(),
                        RequestMetadata.credentials().address()),
                responses,
                token -> AuthenticateResponse.newBuilder()
                        .setHeader(headers.now())
                        .setToken(token)
                        .build());
    }

    /** As in etcd 3.7, a client may ask whether it has to log in; only a token that is not valid is refused. */
    @Override
    public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> responses) {
        UnaryResponses.send(
                caller().hasToken()
                        ? read(Requirement.ANY_USER)
                        : groups.get(0).readBarrier().thenApply(caughtUp -> access.auth()),
                responses,
                auth -> AuthStatusResponse.newBuilder()
                        .setHeader(headers.now())
                        .setEnabled(auth.isEnabled())
                        .setAuthRevision(auth.revision())
                        .build());
    }

    @Override
    public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> responses) {
        UnaryResponses.send(
                read(Requirement.ROOT),
                responses,
                auth -> AuthUserListResponse.newBuilder()
                        .setHeader(headers.now())
                        .addAllUsers(new TreeSet<>(auth.users().keySet()))
                        .build());
    }

    @Override
    public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> responses) {
        UnaryResponses.send(
                read(Requirement.ROOT),
                responses,
                auth -> AuthRoleListResponse.newBuilder()
                        .setHeader(headers.now())
                        .addAllRoles(new TreeSet<>(auth.roles().keySet()))
                        .build());
    }

    @Override
    public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> responses) {
        UnaryResponses.send(
                read(Requirement.rootOr(own -> own.user().equals(request.getName()))),
                responses,
                auth -> AuthUserGetResponse.newBuilder()
                        .setHeader(headers.now())
                        .addAllRoles(found(auth.users().get(request.getName()), Reason.USER_NOT_FOUND)
                                .roles())
                        .build());
    }

    @Override
    public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> responses) {
        UnaryResponses.send(
                read(Requirement.rootOr(own -> own.hasRole(request.getRole()))),
                responses,
                auth -> AuthRoleGetResponse.newBuilder()
                        .setHeader(headers.now())
                        .addAllPerm(wire(found(auth.roles().get(request.getRole()), Reason.ROLE_NOT_FOUND)))
                        .build());
    }

    @Override
    public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> responses) {
        UnaryResponses.send(
                change(caller(), AuthChange.of(Kind.ENABLE, "", "")),
                responses,
                changed ->
                        AuthEnableResponse.newBuilder().setHeader(headers.now()).build());
    }

    @Override
    public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> responses) {
        UnaryResponses.send(
                change(caller(), AuthChange.of(Kind.DISABLE, "", "")),
                responses,
                changed -> AuthDisableResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    @Override
    public void userDelete(AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> responses) {
        UnaryResponses.send(
                change(caller(), AuthChange.of(Kind.DELETE_USER, request.getName(), "")),
                responses,
                changed -> AuthUserDeleteResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    @Override
    public void userGrantRole(AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> responses) {
        UnaryResponses.send(
                change(caller(), AuthChange.of(Kind.GRANT_ROLE, request.getUser(), request.getRole())),
                responses,
                changed -> AuthUserGrantRoleResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    @Override
    public void userRevokeRole(
            AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> responses) {
        UnaryResponses.send(
                change(caller(), AuthChange.of(Kind.REVOKE_ROLE, request.getName(), request.getRole())),
                responses,
                changed -> AuthUserRevokeRoleResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    @Override
    public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> responses) {
        UnaryResponses.send(
                change(caller(), AuthChange.of(Kind.ADD_ROLE, "", request.getName())),
                responses,
                changed -> AuthRoleAddResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    @Override
    public void roleDelete(AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> responses) {
        UnaryResponses.send(
                change(caller(), AuthChange.of(Kind.DELETE_ROLE, "", request.getRole())),
                responses,
                changed -> AuthRoleDeleteResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    @Override
    public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> responses) {
        CompletableFuture<Void> added = request.getOptions().getNoPassword()
                ? change(caller(), AuthChange.of(Kind.ADD_USER, request.getName(), ""))
                : withPassword(Kind.ADD_USER, request.getName(), request.getPassword(), request.getHashedPassword());
        UnaryResponses.send(
                added,
                responses,
                changed -> AuthUserAddResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    @Override
    public void userChangePassword(
            AuthUserChangePasswordRequest request, StreamObserver<AuthUserChangePasswordResponse> responses) {
        UnaryResponses.send(
                withPassword(
                        Kind.CHANGE_PASSWORD, request.getName(), request.getPassword(), request.getHashedPassword()),
                responses,
                changed -> AuthUserChangePasswordResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    @Override
    public void roleGrantPermission(
            AuthRoleGrantPermissionRequest request, StreamObserver<AuthRoleGrantPermissionResponse> responses) {
        var permission = request.hasPerm()
                ? permission(
                        request.getPerm().getKey(),
                        request.getPerm().getRangeEnd(),
                        request.getPerm().getPermType())
                : null;
        UnaryResponses.send(
                change(caller(), new AuthChange(Kind.GRANT_PERMISSION, "", request.getName(), null, permission)),
                responses,
                changed -> AuthRoleGrantPermissionResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    @Override
    public void roleRevokePermission(
            AuthRoleRevokePermissionRequest request, StreamObserver<AuthRoleRevokePermissionResponse> responses) {
        var permission = permission(request.getKey(), request.getRangeEnd(), Permission.Type.READWRITE);
        UnaryResponses.send(
                change(caller(), new AuthChange(Kind.REVOKE_PERMISSION, "", request.getRole(), null, permission)),
                responses,
                changed -> AuthRoleRevokePermissionResponse.newBuilder()
                        .setHeader(headers.now())
                        .build());
    }

    private Caller caller() {
        return access.caller(groups.get(0));
    }

    private CompletableFuture<AuthState> read(Requirement requirement) {
        return caller().authorizeLatest(requirement).thenApply(version -> access.auth());
    }

    /**
     * Hashes a new password, and makes the change that sets it. The caller is authorized before the costly hashing, so
     * that only root can cause that work.
     */
    private CompletableFuture<Void> withPassword(Kind kind, String user, String password, String hashInBase64) {
        Caller caller = caller();
        return caller.authorize(Requirement.ROOT)
                .thenCompose(version -> logins.hash(password, hashInBase64))
                .thenCompose(hash -> change(caller, new AuthChange(kind, user, "", hash, null)));
    }

    /**
     * Changes users or roles in group 0, and then raises the auth fence in all groups. It raises the fence even if the
     * change is refused, because the request may be the retry of a change whose node failed before raising it.
     */
    private CompletableFuture<Void> change(Caller caller, AuthChange change) {
        return groupZeroWrites
                .submitDetached(caller, Request.of(change))
                .thenCompose(outcome -> groups.get(0)
                        .readBarrier()
                        .thenCompose(caughtUp -> fence(access.auth()))
                        .thenRun(() -> UnaryResponses.expect(outcome, Outcome.Done.class)));
    }

    /**
     * Raises the auth fence, so that all groups refuse requests that were authorized against an earlier version of the
     * users. In group 0, the command also tells the followers that the change is committed.
     */
    private CompletableFuture<Void> fence(AuthState auth) {
        Request fence = Request.of(new Command.AuthFence(auth.isEnabled() ? auth.version() : 0));
        return CompletableFuture.allOf(
                groups.stream().map(group -> group.propose(fence)).toArray(CompletableFuture<?>[]::new));
    }

    private static <T> T found(@Nullable T value, Reason otherwise) {
        if (value == null) {
            throw EtcdErrors.of(otherwise).asRuntimeException();
        }
        return value;
    }

    private static io.mandate.keyspace.api.Permission permission(ByteString key, ByteString end, Permission.Type type) {
        return new io.mandate.keyspace.api.Permission(
                new KeyRange(Bytes.owning(key.toByteArray()), Bytes.owning(end.toByteArray())),
                type == Permission.Type.READ || type == Permission.Type.READWRITE,
                type == Permission.Type.WRITE || type == Permission.Type.READWRITE);
    }

    private static List<Permission> wire(List<io.mandate.keyspace.api.Permission> permissions) {
        return permissions.stream()
                .map(permission -> Permission.newBuilder()
                        .setPermType(type(permission))
                        .setKey(ResponseTranslation.wire(permission.keys().key()))
                        .setRangeEnd(ResponseTranslation.wire(permission.keys().end()))
                        .build())
                .toList();
    }

    private static Permission.Type type(io.mandate.keyspace.api.Permission permission) {
        if (!permission.writes()) {
            return Permission.Type.READ;
        }
        return permission.reads() ? Permission.Type.READWRITE : Permission.Type.WRITE;
    }
}
