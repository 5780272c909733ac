package io.mandate.server.raft.identity;

import io.mandate.server.files.DurableProperties;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.transport.PeerListener;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a node that was started on a copy of a running member's data directory. When a peer refuses the node as a
 * copy, this listener writes a marker file into the directory and has the node stopped.
 *
 * <p>A node with the marker does not announce its address, so it cannot pass for the original member while that is
 * down. It takes part again only once the cluster lists its peer URL for the member, and the marker is then deleted.
 */
final class CopiedDisk implements PeerListener {
    static final String FILE = "copy-of-member";

    private static final Logger LOG = LoggerFactory.getLogger(CopiedDisk.class);

    private final ReplicaOptions node;
    private final String peerUrl;
    private final CompletableFuture<String> found = new CompletableFuture<>();

    /** Creates the listener that marks the directory when a member refuses this node as a copy. */
    CopiedDisk(ReplicaOptions node, String peerUrl) {
        this.node = node;
        this.peerUrl = peerUrl;
    }

    /** Completes with the reason why the node must stop, once it has been refused as a copy. */
    CompletableFuture<String> found() {
        return found;
    }

    @Override
    public void refusedAsCopy(String reason) {
        if (found.isDone()) {
            return;
        }
        try {
            DurableProperties.write(node.dataDirectory().resolve(FILE), Map.of("proof", reason));
        } finally {
            found.complete(reason + ". " + remedy(node, peerUrl));
        }
    }

    static void warn(ReplicaOptions node, String peerUrl) {
        LOG.warn("disk-is-copy data-dir={} remedy={}", node.dataDirectory(), Quoted.of(remedy(node, peerUrl)));
    }

    /** Returns the advice for the operator of a copied data directory that runs at this peer URL. */
    private static String remedy(ReplicaOptions node, String peerUrl) {
        return "To use this copy as a separate store, start it with --force-new-cluster. To move the member here, stop"
                + " the other process, and run 'mandate member update " + Long.toHexString(node.memberId()) + " "
                + peerUrl + "'";
    }
}
