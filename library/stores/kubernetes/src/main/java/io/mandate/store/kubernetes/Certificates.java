package io.mandate.store.kubernetes;

import io.mandate.tls.Pem;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Builds an {@link SSLContext} from the PEM texts of a cluster's CA certificates and an optional client certificate and
 * key.
 */
final class Certificates {
    private static final String NO_TLS = "this JVM has no TLS: see its settings javax.net.ssl.*";

    private Certificates() {}

    /** Returns the JVM's default context, which trusts the JVM's CAs. */
    static SSLContext ofJvm() {
        try {
            return SSLContext.getDefault();
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException(NO_TLS, broken);
        }
    }

    static SSLContext trusting(String ca) {
        return context(trust(ca), null);
    }

    static SSLContext trusting(String ca, String certificate, String key) {
        KeyManager[] keys = keys(certificate, key);
        return context(trust(ca), keys);
    }

    /** An empty {@code ca} selects the JVM's CAs, and an empty {@code certificate} means no client certificate. */
    static SSLContext of(String ca, String certificate, String key) {
        if (ca.isEmpty() && certificate.isEmpty()) {
            return ofJvm();
        }
        return context(ca.isEmpty() ? null : trust(ca), certificate.isEmpty() ? null : keys(certificate, key));
    }

    private static KeyManager[] keys(String certificate, String key) {
        try {
            return Pem.keys(certificate, key).getKeyManagers();
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException(
                    "the client's certificate and its key cannot be used together: " + unusable.getMessage(), unusable);
        }
    }

    private static TrustManager[] trust(String ca) {
        try {
            return new TrustManager[] {Pem.trust(ca)};
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException("the CA certificate cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static SSLContext context(TrustManager @Nullable [] trust, KeyManager @Nullable [] keys) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException(NO_TLS, broken);
        }
    }
}
