package io.mandate.server.raft.identity;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.transport.PeerListener;
import io.mandate.server.raft.transport.PeerTransport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Collects the other members' responses to this node's first connections. The start fails if they reject a new data
 * directory, as when the member had data before and could vote twice, or if a renamed node meets another cluster. If
 * the member has been replaced, the directory is reported as damaged, so that it is repaired. Unreachable members are
 * skipped.
 */
public final class JoinHandshake {
    /** The timeout for members that neither respond nor refuse the connection. */
    private static final long RESPONSE_MILLIS_MAX = 2_000;

    /**
     * The suffix of the reason with which a replaced disk is rejected. The rejected node matches this text, so it is
     * part of the protocol.
     */
    public static final String REPLACED = ", and another disk has taken its place";

    /** The prefix of the reason with which a node of another cluster is rejected. It is part of the protocol too. */
    static final String OTHER_CLUSTER = "one node belongs to cluster ";

    private final CompletableFuture<Void> acceptedByOne = new CompletableFuture<>();

    /**
     * The reason for which each member has rejected this node; the empty string if it has accepted this node or is
     * unreachable.
     */
    private final Map<Long, CompletableFuture<String>> responses = new TreeMap<>();

    /** Starts to listen to the responses; the caller connects to the members. */
    JoinHandshake(PeerTransport transport, Collection<Long> others) {
        others.forEach(peer -> responses.put(peer, responseOf(peer, transport)));
    }

    /**
     * Waits until every other member has responded or is unreachable.
     *
     * @throws IdentityException at the first rejection
     */
    void requireAccepted(ReplicaOptions node) {
        responses.forEach((member, response) -> {
            String rejection = await(response);
            if (rejection.startsWith(KnownDisks.hadAnotherDisk(node.memberId()))) {
                throw RefusedDisk.mark(node, member);
            }
            if (!rejection.isEmpty()) {
                throw new IdentityException("the cluster rejects this node: " + rejection);
            }
        });
    }

    /**
     * Waits until one member has accepted this node, or none can. If the node was once started without its volume, the
     * cluster has replaced its member id, and the data on the volume can no longer be used under that id.
     *
     * @throws DamagedFileException if another disk has this node's place, so that the node is repaired
     */
    void requireNotReplaced(ReplicaOptions node, Members stored) {
        CompletableFuture<Void> all = allResponses(stored);
        acceptedByOne
                .acceptEither(all, done -> {})
                .completeOnTimeout(null, RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
        for (CompletableFuture<String> response : responses.values()) {
            String rejection = response.getNow("");
            if (rejection.endsWith(REPLACED)) {
                throw new DamagedFileException(node.dataDirectory() + " is out of date: " + rejection);
            }
        }
    }

    /**
     * Checks, if this node has a new name or cluster token, that no member in its flags belongs to another cluster. The
     * flags could then be meant for that cluster, and a majority of nodes with such misplaced directories would serve a
     * second store beside it.
     *
     * @throws IdentityException if a member in the flags belongs to another cluster
     */
    void requireOneCluster(ReplicaOptions flags, Identity identity) {
        String former = identity.formerName().orElse(null);
        List<String> named =
                flags.others().values().stream().map(flags::peerUrl).toList();
        responses.forEach((member, response) -> {
            String url = flags.peerUrl(
                    Objects.requireNonNull(identity.options().peers().get(member)));
            if (former != null && named.contains(url) && await(response).startsWith(OTHER_CLUSTER)) {
                throw new IdentityException("data directory " + flags.dataDirectory() + " belongs to " + former
                        + ", but this is " + flags.node() + ", and the node at " + url + " belongs to another cluster"
                        + " than the directory. Check --data-dir on both. To serve these data, stop that node, or start"
                        + " this one with its former --name and --initial-cluster-token");
            }
        });
    }

    /** Waits until every other member has responded or is unreachable. */
    void awaitResponses(Members stored) {
        allResponses(stored)
                .completeOnTimeout(null, RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }

    private CompletableFuture<Void> allResponses(Members stored) {
        return CompletableFuture.allOf(responses.entrySet().stream()
                .filter(member -> !stored.removed().contains(member.getKey()))
                .map(Map.Entry::getValue)
                .toArray(CompletableFuture<?>[]::new));
    }

    private static String await(CompletableFuture<String> response) {
        return response.completeOnTimeout("", RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }

    private CompletableFuture<String> responseOf(long peer, PeerTransport transport) {
        CompletableFuture<String> response = new CompletableFuture<>();
        transport.addListener(new PeerListener() {
            @Override
            public void connected(long connected) {
                if (connected == peer) {
                    acceptedByOne.complete(null);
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
