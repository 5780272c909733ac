package io.mandate.store.kubernetes;

import java.time.Instant;

/**
 * What proves who the user of a kubeconfig is. Each text may be empty.
 *
 * @param certificate in PEM, as is the key
 * @param end {@link Instant#MAX} if it is not known
 */
record UserSecrets(String token, String certificate, String key, Instant end) {
    /** Without the secrets. */
    @Override
    public String toString() {
        return "UserSecrets[end=" + end + "]";
    }
}
