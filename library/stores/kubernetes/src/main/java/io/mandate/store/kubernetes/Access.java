package io.mandate.store.kubernetes;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * What a request needs to reach the server and be let in, at one time.
 *
 * @param token empty for none
 * @param impersonation headers that name another user than the one who is let in
 * @param tls is another object exactly if a certificate has changed
 * @param proxy null for the settings of the JVM
 */
record Access(
        String token,
        List<Map.Entry<String, String>> impersonation,
        SSLContext tls,
        @Nullable InetSocketAddress proxy) {

    Access(String token, SSLContext tls) {
        this(token, List.of(), tls, null);
    }

    /** Without the token. */
    @Override
    public String toString() {
        return "Access";
    }
}
