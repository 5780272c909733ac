package io.mandate.server.tls;

import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The host and port of a URL. {@link URI} knows only the host names of RFC 2396, while DNS, Go and Docker also take
 * {@code etcd_1} and {@code etcd.1}.
 *
 * @param host an IPv6 address is in brackets; empty if the URL has no host
 * @param port -1 if the URL has no port
 */
public record UrlAuthority(String host, int port) {
    // The letter or underscore keeps a mistyped address such as 10.0.0.256 from passing as a name.
    private static final Pattern NAME_AND_PORT = Pattern.compile("(?=[^:]*[A-Za-z_])(\\w[\\w.-]*)(?::(\\d{1,9}))?");

    /** A host as certificates and SNI name it: without the dot that ends an absolute name (RFC 6066 §3). */
    public static String withoutRoot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** Reads the authority of a URL. */
    public static UrlAuthority of(URI url) {
        if (url.getHost() != null) {
            return new UrlAuthority(url.getHost(), url.getPort());
        }
        Matcher parts = NAME_AND_PORT.matcher(url.getRawAuthority() == null ? "" : url.getRawAuthority());
        if (!parts.matches()) {
            return new UrlAuthority("", -1);
        }
        return new UrlAuthority(parts.group(1), parts.group(2) == null ? -1 : Integer.parseInt(parts.group(2)));
    }
}
