package io.mandate.server.auth;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a node treats users. Whether they must log in is not a setting: root enables that for the whole store. Immutable.
 *
 * @param tokenTtl after which a simple token ends if it is not used, and a JWT in any case; 1 s to a year
 * @param jwt the keys of JSON web tokens, the same on all nodes; null for simple tokens
 * @param bcryptCost the binary logarithm of the rounds for new passwords, 4 to 31
 * @param certificateUsers whether a client without a token is the user with its certificate's common name
 * @param auditLog the file for a line about each request; null for none
 */
public record AuthOptions(
        Duration tokenTtl,
        @Nullable Jwt jwt,
        int bcryptCost,
        boolean certificateUsers,
        @Nullable Path auditLog) {
    public static final int BCRYPT_COST_MIN = 4;
    public static final int BCRYPT_COST_MAX = 31;
    public static final Duration TOKEN_TTL_MAX = Duration.ofDays(365);

    /** etcd's defaults. */
    public static final AuthOptions DEFAULT = new AuthOptions(Duration.ofMinutes(5), null, 10, false, null);

    /**
     * How JSON web tokens are signed (RFC 7518 §3.1).
     *
     * @param method such as RS256, PS256, ES256, EdDSA or HS256
     * @param privateKey in PEM, or the secret of HS256 to HS512; null for a node that only verifies tokens
     * @param publicKey a key or a certificate in PEM; null for HS256 to HS512, or to derive it from the private key
     */
    public record Jwt(
            String method,
            @Nullable Path privateKey,
            @Nullable Path publicKey) {
        /** Why a node would refuse the method or the keys; empty if it would not. Reads the files. */
        public Optional<String> fault() {
            try {
                JwtKeys unused = new JwtKeys(this);
                return Optional.empty();
            } catch (IllegalArgumentException unusable) {
                return Optional.of(String.valueOf(unusable.getMessage()));
            }
        }
    }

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
