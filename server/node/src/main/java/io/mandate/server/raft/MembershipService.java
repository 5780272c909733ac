package io.mandate.server.raft;

import java.util.concurrent.CompletableFuture;

/** The members of the cluster, and their changes. Thread-safe. */
public interface MembershipService {
    /** The members as this node knows them: after a read barrier of group 0, all that were decided before it. */
    Members members();

    /** "http" or "https": all members of a cluster use TLS with each other, or none. */
    String peerScheme();

    /**
     * Changes the members, whichever node leads. Completes with the new members once they are decided; all groups then
     * follow by themselves. Fails with a {@link ReplicationException}, within the request timeout.
     */
    CompletableFuture<Members> change(MemberRequest request);

    /**
     * Waits until a removal or promotion that was decided is committed in every group. Before that, a group counts its
     * majority by the voters that it had, and may lose it if one of those stops.
     *
     * @param decided the result of the {@link #change}, and of this
     * @return fails with a {@link ReplicationException} after the request timeout; the groups still follow then
     */
    CompletableFuture<Members> inForce(long member, Members decided);
}
