package io.mandate.server;

import io.mandate.server.tls.UrlAuthority;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;

/** The host and port of a URL, also where {@link URI} finds none because the name has an underscore. */
final class Urls {
    private Urls() {}

    /** The host, an IPv6 address in its brackets; empty if the URL has none. */
    static String host(URI url) {
        return UrlAuthority.of(url).host();
    }

    /** Whether the URL names a Unix socket, as {@code unix:///run/mandate.sock} or {@code unixs://relative} do. */
    static boolean isUnix(URI url) {
        return url.toString().matches("unixs?://.+");
    }

    /** The socket address on which to listen for a URL. A host name is resolved. */
    static SocketAddress socket(URI url) {
        return isUnix(url)
                ? UnixDomainSocketAddress.of(url.getSchemeSpecificPart().substring(2))
                : new InetSocketAddress(host(url), port(url));
    }

    /** The port; -1 if the URL has none. */
    static int port(URI url) {
        return UrlAuthority.of(url).port();
    }
}
