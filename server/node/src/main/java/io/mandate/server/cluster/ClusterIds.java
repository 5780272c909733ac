package io.mandate.server.cluster;

import io.mandate.server.files.Sha256;
import java.net.URI;
import java.util.Collection;

/**
 * The ids of cluster and members, derived from addresses and token, so that all nodes compute the same ids without
 * communication. Never 0.
 */
final class ClusterIds {
    private ClusterIds() {}

    static long memberId(URI peerUrl, String clusterToken) {
        return Sha256.id("member\0" + peerUrl + "\0" + clusterToken);
    }

    static long clusterId(Collection<URI> peerUrls, String clusterToken) {
        StringBuilder text = new StringBuilder("cluster\0").append(clusterToken);
        peerUrls.stream()
                .map(URI::toString)
                .sorted()
                .forEach(url -> text.append('\0').append(url));
        return Sha256.id(text.toString());
    }
}
