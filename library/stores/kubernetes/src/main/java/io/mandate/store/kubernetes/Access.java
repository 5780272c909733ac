package io.mandate.store.kubernetes;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the credentials and connection settings for requests to the Kubernetes API server.
 *
 * @param token the bearer token, or an empty string for none
 * @param impersonation the {@code Impersonate-*} headers to send
 * @param tls the TLS context, which stays the same object until a certificate changes
 * @param proxy the HTTP proxy, or null for the JVM's settings
 */
record Access(
        String token,
        List<Map.Entry<String, String>> impersonation,
        SSLContext tls,
        @Nullable InetSocketAddress proxy) {

    Access(String token, SSLContext tls) {
        this(token, List.of(), tls, null);
    }

    /** Returns a fixed text, so that the secret token is never shown. */
    @Override
    public String toString() {
        return "Access";
    }
}
