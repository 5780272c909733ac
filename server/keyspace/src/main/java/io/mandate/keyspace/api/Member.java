package io.mandate.keyspace.api;

import java.util.List;

/**
 * A member of the cluster, as listed to clients.
 *
 * @param clientUrls the URLs that clients connect to; empty until the member has started for the first time
 */
public record Member(long id, String name, List<String> peerUrls, List<String> clientUrls) {
    public Member {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }
}
