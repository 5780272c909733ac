package io.mandate.server.raft.identity;

import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.transport.PeerListener;
import io.mandate.server.raft.transport.PeerTransport;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Asks the other members whether a node with an empty disk may join: a member that knows this one with another disk
 * rejects it, and then the node must not start, because it could vote twice in one term. Members that do not run are
 * skipped.
 */
public final class JoinHandshake {
    /** The timeout for members that neither respond nor refuse the connection. */
    private static final long RESPONSE_MILLIS_MAX = 2_000;

    /** By member; empty for one that has accepted this node or is unreachable. */
    private final Map<Long, CompletableFuture<String>> responses = new TreeMap<>();

    /** Starts to listen to the responses; the caller connects to the members. */
    public JoinHandshake(PeerTransport transport, Collection<Long> others) {
        others.forEach(peer -> responses.put(peer, responseOf(peer, transport)));
    }

    /**
     * Waits until every other member has responded or is unreachable.
     *
     * @throws IdentityException at the first rejection
     */
    public void requireAccepted(ReplicaOptions node) {
        responses.forEach((member, response) -> {
            String rejection = response.completeOnTimeout("", RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
            if (rejection.startsWith(KnownDisks.hadAnotherDisk(node.memberId()))) {
                throw RefusedDisk.mark(node, member);
            }
            if (!rejection.isEmpty()) {
                throw new IdentityException("the cluster rejects this node: " + rejection);
            }
        });
    }

    private static CompletableFuture<String> responseOf(long peer, PeerTransport transport) {
        CompletableFuture<String> response = new CompletableFuture<>();
        transport.addListener(new PeerListener() {
            @Override
            public void connected(long connected) {
                if (connected == peer) {
                    response.complete("");
                }
            }

            @Override
            public void portClosed(long closed) {
                if (closed == peer) {
                    response.complete("");
                }
            }

            @Override
            public void refused(long refusing, String reason) {
                if (refusing == peer) {
                    response.complete(reason);
                }
            }
        });
        return response;
    }
}
