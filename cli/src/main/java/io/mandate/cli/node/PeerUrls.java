package io.mandate.cli.node;

import io.mandate.cli.exit.SettingException;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.tls.UrlAuthority;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses and compares peer URLs. A member of etcd may have several, and may spell the same URL in several ways,
 * whereas a Mandate node has exactly one.
 */
final class PeerUrls {
    private PeerUrls() {}

    /** Chooses one of a member's URLs. The choice depends on the URLs alone, so all nodes choose the same. */
    static URI preferred(List<URI> urls) {
        return Collections.min(
                urls,
                Comparator.comparing(FlagUrls::isLocal)
                        .thenComparing(url -> !FlagUrls.isEncrypted(url))
                        .thenComparing(URI::toString));
    }

    /** Whether two URLs name one socket. As in etcd, names that differ are looked up. */
    static boolean areSame(URI one, URI other) {
        return haveSameSchemeAndPort(one, other)
                && (UrlAuthority.withoutRoot(host(one)).equals(UrlAuthority.withoutRoot(host(other)))
                        || !Collections.disjoint(addresses(one), addresses(other)));
    }

    /** Whether a node that listens on {@code listen} receives the connections to {@code advertised}. */
    static boolean covers(URI listen, URI advertised) {
        return (ClusterMember.isAnyAddress(listen.toString()) && haveSameSchemeAndPort(listen, advertised))
                || areSame(listen, advertised);
    }

    /**
     * Chooses the listen URL at which connections to the advertised URL arrive, possibly through address translation.
     */
    static URI reached(List<URI> listen, URI advertised) {
        if (listen.contains(advertised)) {
            return advertised;
        }
        List<URI> left = narrowed(listen, url -> url.getScheme().equals(advertised.getScheme()));
        // Narrow the choice by the text before any lookup, because a machine may resolve its own name to loopback.
        left = narrowed(left, url -> FlagUrls.isLocal(url) == FlagUrls.isLocal(advertised));
        left = narrowed(left, url -> haveSameSchemeAndPort(url, advertised));
        if (left.size() == 1) {
            return left.getFirst();
        }
        List<URI> covering =
                left.stream().filter(url -> covers(url, advertised)).toList();
        if (covering.isEmpty()) {
            throw new SettingException("--listen-peer-urls has " + listen.size() + " URLs, and none is the advertised "
                    + advertised + " or has its address: keep the one at which the other members reach this node");
        }
        return preferred(covering);
    }

    private static List<URI> narrowed(List<URI> urls, Predicate<URI> fits) {
        return urls.stream().anyMatch(fits) ? urls.stream().filter(fits).toList() : urls;
    }

    private static boolean haveSameSchemeAndPort(URI one, URI other) {
        return one.getScheme().equals(other.getScheme())
                && UrlAuthority.of(one).port() == UrlAuthority.of(other).port();
    }

    private static String host(URI url) {
        return UrlAuthority.of(url).host();
    }

    private static List<InetAddress> addresses(URI url) {
        try {
            return List.of(InetAddress.getAllByName(host(url)));
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }
}
