package io.mandate.store.kubernetes;

import java.time.Instant;

/**
 * The credentials of a kubeconfig's user: a bearer token, a client certificate with its key, or both. Missing parts are
 * empty strings.
 *
 * @param certificate the client certificate in PEM, which is also the format of the key
 * @param end when the credentials expire, or {@link Instant#MAX} if that is unknown
 */
record UserSecrets(String token, String certificate, String key, Instant end) {
    /** Omits the secrets. */
    @Override
    public String toString() {
        return "UserSecrets[end=" + end + "]";
    }
}
