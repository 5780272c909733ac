package io.mandate.server.auth;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node's immutable settings for authentication and auditing. They do not turn authentication on: the user root
 * enables it for the whole cluster through the API.
 *
 * @param tokenTtl the TTL of auth tokens, from 1 s to one year. A simple token expires when it has been unused for that
 *     long, and a JWT that long after it was issued
 * @param jwt the keys for JSON Web Tokens, which must be the same on all nodes, or null for simple tokens
 * @param bcryptCost the bcrypt cost for new passwords, from 4 to 31
 * @param certificateUsers whether a client without a token is authenticated as the user whose name is the common name
 *     of the client's certificate
 * @param auditLog the file that receives a line for each call and for each watcher that is created or refused, or null
 *     for no audit log
 * @apiNote For applications.
 */
public record AuthOptions(
        Duration tokenTtl,
        @Nullable Jwt jwt,
        int bcryptCost,
        boolean certificateUsers,
        @Nullable Path auditLog) {
    /** The lowest allowed bcrypt cost. */
    public static final int BCRYPT_COST_MIN = 4;
    /** The highest allowed bcrypt cost. */
    public static final int BCRYPT_COST_MAX = 31;
    /** The longest allowed TTL of auth tokens, 365 days. */
    public static final Duration TOKEN_TTL_MAX = Duration.ofDays(365);

    /**
     * The defaults, which are etcd's: simple tokens with a TTL of 5 minutes, a bcrypt cost of 10, no users from
     * certificates, and no audit log.
     */
    public static final AuthOptions DEFAULT = new AuthOptions(Duration.ofMinutes(5), null, 10, false, null);

    /**
     * The algorithm and keys with which JSON Web Tokens are signed (RFC 7518 §3.1).
     *
     * @param method the signing algorithm, such as RS256, PS256, ES256, EdDSA or HS256
     * @param privateKey a PEM file with the private key, or a file with the secret for HS256 to HS512; null for a node
     *     that only verifies tokens
     * @param publicKey a PEM file with the public key or a certificate; null for HS256 to HS512, or to derive the
     *     public key from the private key
     */
    public record Jwt(
            String method,
            @Nullable Path privateKey,
            @Nullable Path publicKey) {
        /**
         * Reads the key files, and returns why a node would refuse the algorithm or the keys, or empty if they are
         * usable.
         */
        public Optional<String> fault() {
            try {
                JwtKeys _ = new JwtKeys(this);
                return Optional.empty();
            } catch (IllegalArgumentException unusable) {
                return Optional.of(String.valueOf(unusable.getMessage()));
            }
        }
    }

    /**
     * Creates the settings.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public AuthOptions {
        if (tokenTtl.toSeconds() < 1 || tokenTtl.compareTo(TOKEN_TTL_MAX) > 0) {
            throw new IllegalArgumentException(
                    "tokens' TTL of " + tokenTtl.toMillis() + " ms is not between a second and a year");
        }
        if (bcryptCost < BCRYPT_COST_MIN || bcryptCost > BCRYPT_COST_MAX) {
            throw new IllegalArgumentException(
                    "bcrypt cost " + bcryptCost + " is not between " + BCRYPT_COST_MIN + " and " + BCRYPT_COST_MAX);
        }
    }
}
