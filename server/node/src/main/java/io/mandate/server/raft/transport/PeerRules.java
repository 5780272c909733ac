package io.mandate.server.raft.transport;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells the transport which nodes may connect. The transport knows nothing of membership, so the layer above implements
 * this interface. Thread-safe.
 */
public interface PeerRules {
    /** Returns why a node is rejected, if it is. May block; calls do not overlap. */
    Optional<String> rejectionReason(PeerHello other);

    /** Whether the cluster has removed a member. The rejection then says so, and the removed node stops. */
    default boolean isRemoved(long member) {
        return false;
    }

    /**
     * Whether a certificate that a trusted CA has signed belongs to a member. Must not block.
     *
     * @param isValidFor whether the certificate is valid for a host
     * @param hello who the node says it is; null if it does not say so yet
     */
    default boolean isCertified(Predicate<String> isValidFor, @Nullable PeerHello hello) {
        return false;
    }

    /**
     * Ranks a process by its peer URL. If two processes run on copies of one member's disk, the one with the lower rank
     * counts as the member. Must not block.
     */
    default int rankOfUrl(PeerHello process) {
        return 0;
    }

    /** As {@link PeerNetwork#laterUrlsOf}. Must not block. */
    default List<String> laterUrlsOf(long member) {
        return List.of();
    }

    /** Whether this node follows a leader, and knows the latest members. Must not block. */
    default boolean isUpToDate() {
        return false;
    }
}
