package io.mandate.server.raft.transport;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides between two running processes that connect with the same member id, because one was started on a copy of the
 * other's data directory. The process at the member's registered address wins, no matter which connected first. Used on
 * the event loop.
 */
final class Rivals {
    /** The kind of call that asks a process whether it has a connection to the member whose id is the request. */
    static final int IS_CONNECTED = 31;

    private static final long ANSWER_MILLIS_MAX = 1_000;
    private static final byte[] YES = {1};
    private static final byte[] NO = {0};

    /** The verdict on a process that connects while another one is connected as the same member. */
    enum Newcomer {
        /** The newcomer is accepted as the member. The other process is judged when it connects again. */
        MEMBER,
        /** The newcomer may be a copy. It is refused, and tries again. */
        SUSPECT,
        /** The newcomer is certainly a copy. It is refused, and told to stop. */
        COPY
    }

    private final PeerEndpoint endpoint;
    private final Map<Long, PeerLink> links;

    Rivals(PeerEndpoint endpoint, Map<Long, PeerLink> links) {
        this.endpoint = endpoint;
        this.links = links;
    }

    /** Judges a newcomer while the connected process runs. Completes on the event loop. */
    CompletableFuture<Newcomer> judge(PeerHello connected, PeerHello newcomer) {
        PeerRules rules = endpoint.rules();
        PeerLink link = links.get(connected.memberId());
        int order = Integer.compare(rules.rankOfUrl(newcomer), rules.rankOfUrl(connected));
        if (order == 0 || connected.peerUrl().isEmpty() || newcomer.peerUrl().isEmpty()) {
            return askAtAddress(link, order < 0 ? Newcomer.MEMBER : Newcomer.SUSPECT);
        }
        if (order < 0) {
            return CompletableFuture.completedFuture(Newcomer.MEMBER);
        }
        boolean isCertain = rules.isUpToDate() && link != null && link.reaches(connected);
        return CompletableFuture.completedFuture(isCertain ? Newcomer.COPY : Newcomer.SUSPECT);
    }

    /**
     * Breaks a tie by asking the process at the member's address whether it has a connection to this node. If it has
     * none, the connected process is not the member, and the newcomer is accepted. The verdict is never {@code COPY},
     * because both connections may come from one process: a node connects twice if two members' URLs lead to this node.
     */
    private CompletableFuture<Newcomer> askAtAddress(@Nullable PeerLink link, Newcomer withoutAnswer) {
        if (link == null) {
            return CompletableFuture.completedFuture(withoutAnswer);
        }
        byte[] self = ByteBuffer.allocate(Long.BYTES)
                .putLong(endpoint.hello().memberId())
                .array();
        return link.call(0, IS_CONNECTED, self, ANSWER_MILLIS_MAX)
                .thenApply(answer -> Arrays.equals(answer, NO) ? Newcomer.MEMBER : Newcomer.SUSPECT)
                .exceptionally(unanswered -> withoutAnswer);
    }

    /** Answers {@link #IS_CONNECTED}. */
    CompletableFuture<byte[]> answer(byte[] request) {
        if (request.length != Long.BYTES) {
            throw new TransportException("a member id has " + request.length + " bytes instead of " + Long.BYTES);
        }
        PeerLink link = links.get(ByteBuffer.wrap(request).getLong());
        return CompletableFuture.completedFuture(link != null && link.isConnected() ? YES : NO);
    }

    /**
     * Called when a process has displaced another one as the member. Reconnects if the outgoing link leads to the
     * loser, to which this node must not send any more.
     */
    void replaced(PeerHello loser, PeerHello member) {
        PeerLink link = links.get(member.memberId());
        if (link != null && link.reaches(loser) && !link.reaches(member)) {
            link.reconnect();
        }
    }
}
