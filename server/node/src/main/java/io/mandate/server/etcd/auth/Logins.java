package io.mandate.server.etcd.auth;

import io.grpc.Context;
import io.grpc.Status;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.User;
import io.mandate.server.auth.LoginThrottle;
import io.mandate.server.auth.Passwords;
import io.mandate.server.auth.Tokens;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.meter.Refusals;
import io.mandate.server.raft.Replica;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Checks and hashes passwords, on threads that do nothing else. Futures fail with etcd's refusal. Thread-safe. */
public final class Logins {
    private final Replica groupZero;
    private final Tokens tokens;
    private final Passwords passwords;
    private final Executor hashing;
    private final Refusals refusals;
    private final LoginThrottle throttle = new LoginThrottle();

    public Logins(Replica groupZero, Tokens tokens, Passwords passwords, Executor hashing, Refusals refusals) {
        this.groupZero = groupZero;
        this.tokens = tokens;
        this.passwords = passwords;
        this.hashing = hashing;
        this.refusals = refusals;
    }

    /** Completes with a token. Must be called in the call's context. */
    CompletableFuture<String> logIn(String user, String password, @Nullable SocketAddress from) {
        // The password is truncated, because a valid one is never longer, and a login must not fill the memory while it
        // waits.
        String cutPassword = cut(password, Passwords.BYTES_MAX);
        LoginThrottle.Attempt attempt = new LoginThrottle.Attempt(
                cut(user, AuthState.NAME_CHARS_MAX + 1),
                from instanceof InetSocketAddress address ? address.getHostString() : "");
        Context call = Context.current();
        CompletableFuture<Void> caughtUp =
                isRootInAnOutage(attempt.user()) ? CompletableFuture.completedFuture(null) : groupZero.readBarrier();
        return caughtUp.thenRun(() -> admit(attempt, from))
                .thenComposeAsync(
                        admitted -> call.isCancelled()
                                ? CompletableFuture.failedFuture(new CancellationException())
                                : check(attempt, cutPassword, from),
                        hashing);
    }

    /**
     * Whether the user has the role root and group 0 has no leader. Such a login is checked against the local data
     * only, because an operator needs the status and a snapshot of a surviving member. The token becomes invalid if the
     * node later learns that the password had been changed.
     */
    private boolean isRootInAnOutage(String name) {
        AuthState auth = groupZero.keyspace().auth();
        User user = auth.users().get(name);
        return !groupZero.status().hasLeader()
                && auth.isEnabled()
                && user != null
                && user.roles().contains(AuthState.ROOT);
    }

    private static String cut(String text, int charsMax) {
        return text.substring(0, Math.min(text.length(), charsMax));
    }

    private void admit(LoginThrottle.Attempt attempt, @Nullable SocketAddress from) {
        if (!groupZero.keyspace().auth().isEnabled()) {
            throw EtcdErrors.AUTH_NOT_ENABLED.asRuntimeException();
        }
        if (!tokens.canIssue()) {
            throw EtcdErrors.VERIFY_ONLY.asRuntimeException();
        }
        if (!throttle.allows(attempt, System.nanoTime())) {
            refusals.add(Refusals.Kind.LOGIN_THROTTLED, from, attempt.user());
            throw EtcdErrors.LOGIN_THROTTLED.asRuntimeException();
        }
    }

    private CompletableFuture<String> check(
            LoginThrottle.Attempt attempt, String password, @Nullable SocketAddress from) {
        admit(attempt, from); // again: guesses that were sent at once have failed meanwhile
        AuthState auth = groupZero.keyspace().auth();
        User user = auth.users().get(attempt.user());
        if (!passwords.matches(password, user == null ? null : user.passwordHash())) {
            throttle.failed(attempt, System.nanoTime());
            refusals.add(Refusals.Kind.WRONG_PASSWORD, from, attempt.user());
            Status refusal =
                    user != null && user.passwordHash() == null ? EtcdErrors.NO_PASSWORD_USER : EtcdErrors.AUTH_FAILED;
            throw refusal.asRuntimeException();
        }
        throttle.succeeded(attempt);
        return tokens.issue(attempt.user(), auth, isRootInAnOutage(attempt.user()));
    }

    /**
     * Returns the hash to store for a user. It hashes {@code password}, or if that is empty, decodes the hash that the
     * client has computed. No password matches an empty hash.
     */
    CompletableFuture<Bytes> hash(String password, String hashInBase64) {
        if (password.getBytes(StandardCharsets.UTF_8).length > Passwords.BYTES_MAX) {
            return CompletableFuture.failedFuture(EtcdErrors.PASSWORD_TOO_LONG.asRuntimeException());
        }
        if (!password.isEmpty()) {
            return CompletableFuture.completedFuture(password).thenApplyAsync(passwords::hash, hashing);
        }
        try {
            return CompletableFuture.completedFuture(
                    Bytes.owning(Base64.getDecoder().decode(hashInBase64)));
        } catch (IllegalArgumentException noBase64) {
            return CompletableFuture.failedFuture(EtcdErrors.NO_PASSWORD_USER.asRuntimeException());
        }
    }
}
