package io.mandate.store.kubernetes;

import io.mandate.tls.Pem;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Certificates in PEM, as Kubernetes gives them, for TLS. */
final class Certificates {

    private Certificates() {}

    /** The authorities that this JVM trusts, and no certificate of the client's. */
    static SSLContext ofJvm() {
        try {
            return SSLContext.getDefault();
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException("this JVM has no TLS: see its settings javax.net.ssl.*", broken);
        }
    }

    static SSLContext trusting(String authority) {
        return context(authority, null);
    }

    static SSLContext trusting(String authority, String certificate, String key) {
        try {
            return context(authority, Pem.keys(certificate, key).getKeyManagers());
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException(
                    "the client's certificate and its key cannot be used together: " + unusable.getMessage(), unusable);
        }
    }

    private static SSLContext context(String authority, KeyManager @Nullable [] keys) {
        try {

            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {Pem.trust(authority)}, null);
            return context;
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException(
                    "the authority's certificate cannot be used: " + unusable.getMessage(), unusable);
        }
    }
}
