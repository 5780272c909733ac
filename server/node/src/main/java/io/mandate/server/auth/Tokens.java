package io.mandate.server.auth;

import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.server.files.Sha256;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.StateMachineListener;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The auth tokens that are valid on this node, stored by their hashes. Thread-safe.
 *
 * <p>A simple token is random. All nodes learn of it from the log of group 0, and each keeps it for as long as it is
 * used there. It is in no snapshot, so a node may have forgotten it after a restart; the client then logs in again, as
 * with etcd. A JWT is known once its signature has been verified.
 *
 * <p>A token is revoked by a login of the same token for version 0 of the users, which no node accepts.
 */
public final class Tokens implements StateMachineListener {
    /**
     * The most tokens that are kept, which take about 20 MB. Beyond that, the least recently used token is forgotten,
     * and its client logs in again.
     */
    private static final int TOKENS_MAX = 100_000;

    private static final int RANDOM_BYTES = 24;

    /**
     * The user to whom a token belongs, and the token's expiry.
     *
     * @param authVersion the version of the users and roles against which the password was checked
     */
    public record Token(String user, long authVersion, long expiryMillis) {}

    private final Map<Bytes, Token> known = new LruMap<>(TOKENS_MAX);
    private final Map<Bytes, Boolean> revokedJwts = new LruMap<>(TOKENS_MAX);
    private final Replica groupZero;
    private final long ttlMillis;
    private final @Nullable JwtKeys jwt;
    private final InstantSource clock;

    /** @throws IllegalArgumentException if the keys for JWTs cannot be used */
    public Tokens(AuthOptions options, Replica groupZero, InstantSource clock) {
        this.groupZero = groupZero;
        this.ttlMillis = options.tokenTtl().toMillis();
        this.jwt = options.jwt() == null ? null : new JwtKeys(options.jwt());
        this.clock = clock;
    }

    /** Whether tokens are JWTs. As in etcd, every change of users or roles invalidates all JWTs. */
    public boolean areSigned() {
        return jwt != null;
    }

    /** Whether this node can issue tokens. It cannot if it uses JWTs and has only the public key. */
    public boolean canIssue() {
        return jwt == null || jwt.canSign();
    }

    /**
     * Issues a token for a user whose password has been checked against {@code auth}. May take milliseconds of CPU
     * time.
     *
     * @param onlyHere whether a simple token is registered on this node only, instead of on all nodes through the log
     */
    public CompletableFuture<String> issue(String user, AuthState auth, boolean onlyHere) {
        if (jwt != null) {
            // The JWTs of one user and second are equal, so one of them may have been revoked.
            long expiryMillis = clock.millis() + ttlMillis;
            String signed = jwt.sign(user, auth.revision(), expiryMillis);
            while (isRevoked(hash(signed))) {
                expiryMillis += 1_000;
                signed = jwt.sign(user, auth.revision(), expiryMillis);
            }
            return CompletableFuture.completedFuture(signed);
        }
        String token = HexFormat.of().formatHex(Passwords.random(RANDOM_BYTES));
        if (onlyHere) {
            add(hash(token), new Token(user, auth.version(), clock.millis() + ttlMillis));
            return CompletableFuture.completedFuture(token);
        }
        return groupZero
                .propose(Request.of(new Command.Login(user, auth.version(), hash(token), clock.millis())))
                .thenApply(applied -> token);
    }

    /** Ends a token on all nodes, or only on this one while there is no leader. Does nothing for an unknown token. */
    public CompletableFuture<?> revoke(String text) {
        Optional<Token> token = use(text);
        token.ifPresent(_ -> remove(hash(text)));
        return token.isPresent() && groupZero.status().hasLeader()
                ? groupZero.propose(Request.of(new Command.Login(token.get().user, 0, hash(text), 0)))
                : CompletableFuture.completedFuture(null);
    }

    private synchronized void remove(Bytes hash) {
        known.remove(hash);
        if (jwt != null) {
            revokedJwts.put(hash, true);
        }
    }

    private synchronized boolean isRevoked(Bytes hash) {
        return revokedJwts.containsKey(hash);
    }

    @Override
    public void applied(long term, List<Applied> batch) {
        for (Applied applied : batch) {
            if (applied.outcome() instanceof Outcome.LoggedIn loggedIn) {
                Command.Login login = loggedIn.login();
                if (login.authVersion() == 0) {
                    remove(login.tokenHash());
                } else if (jwt == null) {
                    add(
                            login.tokenHash(),
                            new Token(login.user(), login.authVersion(), login.issuedMillis() + ttlMillis));
                }
            }
        }
    }

    /** Makes a JWT known if its signature is right. May compute for milliseconds. */
    public void verify(String token) {
        if (jwt != null) {
            jwt.verify(token).ifPresent(verified -> add(hash(token), verified));
        }
    }

    private synchronized void add(Bytes hash, Token token) {
        if (!isRevoked(hash)) {
            known.put(hash, token);
        }
    }

    /** Looks a token up, and prolongs a simple one; empty if it is unknown or has expired. */
    public Optional<Token> use(String text) {
        Bytes hash = hash(text);
        long nowMillis = clock.millis();
        synchronized (this) {
            return Optional.ofNullable(known.computeIfPresent(hash, (same, token) -> {
                if (token.expiryMillis <= nowMillis) {
                    return null;
                }
                return jwt == null ? new Token(token.user, token.authVersion, nowMillis + ttlMillis) : token;
            }));
        }
    }

    private static Bytes hash(String token) {
        return Bytes.owning(Sha256.of(token));
    }
}
