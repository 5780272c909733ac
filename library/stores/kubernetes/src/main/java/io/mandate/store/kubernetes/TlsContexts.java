package io.mandate.store.kubernetes;

import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Caches the {@link SSLContext} for the most recent certificates. A new context makes the client reconnect, so one is
 * built only when a certificate has changed. Thread-safe.
 */
final class TlsContexts {
    private List<String> texts = List.of();
    private @Nullable SSLContext last;

    /**
     * Returns the context for these texts, each of which may be empty.
     *
     * @param ca the CA certificates in PEM; if it is empty, the JVM's CAs are trusted
     * @param serverName the name to verify instead of the URL's host
     * @throws IllegalArgumentException if a certificate or the key cannot be used
     */
    synchronized SSLContext of(String ca, String certificate, String key, String serverName) {
        List<String> present = List.of(ca, certificate, key, serverName);
        if (last == null || !present.equals(texts)) {
            SSLContext context = Certificates.of(ca, certificate, key);
            last = serverName.isEmpty() ? context : ClusterTls.expecting(serverName, context);
            texts = present;
        }
        return last;
    }
}
