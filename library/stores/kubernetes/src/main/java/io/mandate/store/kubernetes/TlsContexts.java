package io.mandate.store.kubernetes;

import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Makes another context only if a certificate has changed, because it needs new connections. Thread-safe. */
final class TlsContexts {
    private List<String> texts = List.of();
    private @Nullable SSLContext last;

    /**
     * Each text may be empty.
     *
     * @param authority in PEM; without it, the JVM's authorities are trusted
     * @param serverName is verified in the place of the address's host
     * @throws IllegalArgumentException if a certificate or the key cannot be used
     */
    synchronized SSLContext of(String authority, String certificate, String key, String serverName) {
        List<String> present = List.of(authority, certificate, key, serverName);
        if (last == null || !present.equals(texts)) {
            SSLContext context = Certificates.of(authority, certificate, key);
            last = serverName.isEmpty() ? context : ClusterTls.expecting(serverName, context);
            texts = present;
        }
        return last;
    }
}
