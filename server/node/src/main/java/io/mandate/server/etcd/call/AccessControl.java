package io.mandate.server.etcd.call;

import io.grpc.Context;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.User;
import io.mandate.server.auth.Grants;
import io.mandate.server.auth.Tokens;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.StateMachineListener;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Authenticates clients and looks up their permissions, for all groups of a node. It reads users and roles from the
 * local replica of group 0, which stores them. Thread-safe.
 */
public final class AccessControl implements StateMachineListener {
    private record Cache(AuthState auth, Map<String, Grants> byUser) {}

    private final Replica groupZero;
    private final Tokens tokens;
    private final boolean certificateUsers;
    private final Executor signatures;
    private final Executor notifier;
    private final Set<Runnable> streams = ConcurrentHashMap.newKeySet();
    private volatile Cache cache = new Cache(AuthState.INITIAL, new ConcurrentHashMap<>());

    /** The version of the users of which streams were last notified. Confined to the thread that applies commands. */
    private long notifiedVersion = AuthState.INITIAL.version();

    /**
     * Creates the access control. The caller must register both it and {@code tokens} as listeners of group 0.
     *
     * @param signatures verifies JWTs
     * @param notifier tells streams of changes
     */
    public AccessControl(
            Replica groupZero, Tokens tokens, boolean certificateUsers, Executor signatures, Executor notifier) {
        this.groupZero = groupZero;
        this.tokens = tokens;
        this.certificateUsers = certificateUsers;
        this.signatures = signatures;
        this.notifier = notifier;
    }

    /**
     * Returns the client of the current call, for requests to the given group. Must be called in the call's context.
     */
    public Caller caller(Replica group) {
        return new Caller(this, group, RequestMetadata.credentials());
    }

    /** The users and roles as this node knows them. */
    public AuthState auth() {
        return groupZero.keyspace().auth();
    }

    Replica groupZero() {
        return groupZero;
    }

    /**
     * The name of the user that the credentials claim, even if a change of users has invalidated the token. It is empty
     * if they name no user, or if the token is unknown or has expired.
     */
    public String nameOf(Credentials credentials) {
        if (credentials.token() == null) {
            return certificateUsers ? credentials.commonName() : "";
        }
        return tokens.use(credentials.token()).map(Tokens.Token::user).orElse("");
    }

    /**
     * Returns the name of the authenticated user, or an empty string if the credentials name none. Throws etcd's error
     * if the token is not valid.
     */
    String identify(Credentials credentials, AuthState auth) {
        if (credentials.token() == null) {
            return nameOf(credentials);
        }
        Tokens.Token token = tokens.use(credentials.token()).orElseThrow(EtcdErrors.INVALID_TOKEN::asRuntimeException);
        if (tokens.areSigned() && token.authVersion() < auth.version()) {
            throw EtcdErrors.OLD_AUTH_REVISION.asRuntimeException();
        }
        User user = auth.users().get(token.user());
        if (user == null
                || token.authVersion() < Math.max(user.passwordVersion(), auth.enabledVersion())
                || token.authVersion() > auth.version()) {
            throw EtcdErrors.INVALID_TOKEN.asRuntimeException();
        }
        return token.user();
    }

    /** Completes when a JWT that is new to this node has been verified, which is too much work for a loop. */
    CompletableFuture<Void> verified(Credentials credentials) {
        String token = credentials.token();
        CompletableFuture<Void> now = CompletableFuture.completedFuture(null);
        return token != null && tokens.areSigned() && tokens.use(token).isEmpty()
                ? now.thenRunAsync(() -> tokens.verify(token), signatures)
                : now;
    }

    Grants grants(AuthState auth, String user) {
        Cache present = cache;
        if (present.auth.version() != auth.version()) {
            present = new Cache(auth, new ConcurrentHashMap<>());
            cache = present;
        }
        return auth.users().containsKey(user)
                ? present.byUser.computeIfAbsent(user, name -> new Grants(auth, name))
                : new Grants(auth, user);
    }

    /** Runs a task after each change of users or roles, until the current call ends. */
    void onChange(Runnable task) {
        streams.add(task);
        Context.current().addListener(ended -> streams.remove(task), Runnable::run);
    }

    @Override
    public void applied(long term, List<Applied> batch) {
        restored();
    }

    @Override
    public void restored() {
        long version = auth().version();
        if (version != notifiedVersion) {
            notifiedVersion = version;
            try {
                notifier.execute(() -> streams.forEach(Runnable::run));
            } catch (RejectedExecutionException stopping) {
                // the streams end with the node
            }
        }
    }
}
