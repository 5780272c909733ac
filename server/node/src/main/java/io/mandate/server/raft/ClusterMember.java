package io.mandate.server.raft;

import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.tls.UrlAuthority;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A member of the cluster. Its id belongs to one disk for ever: a node that has lost its disk gets another id, so what
 * its old disk has voted for and acknowledged never counts for the new one.
 *
 * @param peerUrl where the other members reach it, of the form {@code http(s)://host:port}
 * @param voter true if it votes, or will vote as soon as it has caught up; false for a learner
 * @param disk the unique id of the data directory that owns the member id; {@link #NO_DISK} until the member has
 *     started
 */
public record ClusterMember(long id, String peerUrl, boolean voter, UUID disk) {
    /** The disk of a member that was added and has not started yet. */
    public static final UUID NO_DISK = new UUID(0, 0);

    /**
     * The placeholder for the disk of an initial member. The real id (incarnation) of that disk is known to the members
     * that it has connected to; see {@code Identity}.
     */
    public static final UUID FIRST_DISK = new UUID(0, 1);

    private static final int PORT_MAX = 65_535;
    private static final Pattern ANY_ADDRESS = Pattern.compile("(?i)\\[?([0:]+:ffff:(?=0+[.:]0))?[0.:]+(%.*)?]?");

    public ClusterMember withPeerUrl(String url) {
        return new ClusterMember(id, url, voter, disk);
    }

    public ClusterMember withDisk(UUID newDisk) {
        return new ClusterMember(id, peerUrl, voter, newDisk);
    }

    public ClusterMember asVoter() {
        return new ClusterMember(id, peerUrl, true, disk);
    }

    /** Whether members can be reached at a URL: {@code http(s)://host:port}, without a path. */
    public static boolean isPeerUrl(String url) {
        if (url.getBytes(StandardCharsets.UTF_8).length > PeerHello.URL_BYTES_MAX) {
            return false;
        }
        try {
            URI parsed = URI.create(url);
            UrlAuthority at = UrlAuthority.of(parsed);
            return at.port() >= 1
                    && at.port() <= PORT_MAX
                    && (url.startsWith("http://") || url.startsWith("https://"))
                    && url.equals(parsed.getScheme() + "://" + at.host() + ":" + at.port());
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /** Whether a {@linkplain #isPeerUrl peer URL} has 0.0.0.0 or [::], with which each member would call itself. */
    public static boolean isAnyAddress(String peerUrl) {
        return ANY_ADDRESS.matcher(address(peerUrl).getHostString()).matches();
    }

    /** The address in a {@linkplain #isPeerUrl peer URL}; its name is resolved for each connection. */
    public static InetSocketAddress address(String peerUrl) {
        UrlAuthority at = UrlAuthority.of(URI.create(peerUrl));
        return InetSocketAddress.createUnresolved(at.host(), at.port());
    }

    @Override
    public String toString() {
        return Long.toHexString(id) + "@" + peerUrl + (voter ? "" : " (learner)");
    }
}
