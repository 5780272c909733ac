package io.mandate.server.raft.host;

import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.identity.CopiedDisk;
import io.mandate.server.raft.transport.PeerListener;
import java.util.concurrent.CompletableFuture;

/** Marks the disk, and gives the reason to end, when a member has found that this node is a copy of another one. */
final class CopyWatch implements PeerListener {
    private final ReplicaOptions node;
    private final String peerUrl;
    private final CompletableFuture<String> found = new CompletableFuture<>();

    CopyWatch(ReplicaOptions node, String peerUrl) {
        this.node = node;
        this.peerUrl = peerUrl;
    }

    CompletableFuture<String> found() {
        return found;
    }

    @Override
    public void refusedAsCopy(String reason) {
        if (found.isDone()) {
            return;
        }
        try {
            CopiedDisk.mark(node.dataDirectory(), reason);
        } finally {
            found.complete(reason + ". " + CopiedDisk.remedy(node, peerUrl));
        }
    }
}
