package io.mandate.server.raft.transport;

import java.util.Optional;

/** Accepts every node of one cluster as a member. */
record OneCluster(long cluster) implements PeerRules {
    @Override
    public Optional<String> rejectionReason(PeerHello other) {
        return other.clusterId() == cluster ? Optional.empty() : Optional.of("it is of another cluster");
    }
}
