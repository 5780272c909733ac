package io.mandate.cli.node;

import io.mandate.cli.exit.SettingException;
import io.mandate.server.tls.UrlAuthority;
import io.mandate.store.etcd.internal.Endpoint;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the URLs in a node's flags. It accepts the same forms as the clients do for endpoints. */
final class FlagUrls {
    private static final Pattern ANY_PORT = Pattern.compile(":0/?$");

    private FlagUrls() {}

    /**
     * Parses the values of a flag. Unix sockets are sorted last, so that clients which try the URLs in turn begin with
     * the network.
     */
    static List<URI> of(String flag, List<String> values) {
        List<String> network = values.stream().filter(url -> !isUnix(url)).toList();
        try {
            List<Endpoint> endpoints = network.isEmpty() && !values.isEmpty() ? List.of() : Endpoint.parseAll(network);
            return Stream.concat(
                            endpoints.stream().map(Endpoint::toString),
                            values.stream().filter(FlagUrls::isUnix))
                    .map(URI::create)
                    .toList();
        } catch (IllegalArgumentException refused) {
            throw new SettingException(flag + ": " + refused.getMessage());
        }
    }

    private static boolean isUnix(String url) {
        return url.matches("unixs?://.+");
    }

    static boolean isEncrypted(URI url) {
        return url.getScheme().endsWith("s");
    }

    /** Whether the URL is a Unix socket or a loopback address, judged by its text without a DNS lookup. */
    static boolean isLocal(URI url) {
        return isUnix(url.toString()) || UrlAuthority.of(url).host().matches("localhost\\.?|127(\\.\\d+){3}|\\[::1]");
    }

    /** Returns the URLs that are no Unix sockets, which peers cannot use. Throws if there is no such URL. */
    static List<URI> forPeers(String flag, List<URI> urls) {
        List<URI> network = urls.stream().filter(url -> !isUnix(url.toString())).toList();
        if (network.isEmpty()) {
            throw new SettingException(flag + " names a Unix socket, but members speak TCP: write http://host:port");
        }
        return network;
    }

    /** Parses the values as {@link #of} does, but replaces port 0 by a port that is free now. Empty for no values. */
    static List<URI> toListenOn(String flag, List<String> values) {
        List<String> withPorts = values.stream()
                .map(url -> isUnix(url) ? url : ANY_PORT.matcher(url).replaceFirst(zero -> ":" + freePort(flag)))
                .toList();
        return values.isEmpty() ? List.of() : of(flag, withPorts);
    }

    private static int freePort(String flag) {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        } catch (IOException none) {
            throw new SettingException(flag + " has port 0, and no port is free: " + none.getMessage());
        }
    }
}
