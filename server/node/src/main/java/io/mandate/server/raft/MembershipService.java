package io.mandate.server.raft;

import java.util.concurrent.CompletableFuture;

/** The members of the cluster, and their changes. Thread-safe. */
public interface MembershipService {
    /**
     * Returns the members as this node knows them. After a read barrier of group 0, the result includes every change
     * that was committed before the barrier.
     */
    Members members();

    /** "http" or "https": all members of a cluster use TLS with each other, or none. */
    String peerScheme();

    /**
     * Changes the members, whichever node leads. Completes with the new members once group 0 has committed them; all
     * groups then reconfigure themselves in the background. Fails with a {@link ReplicationException}, within the
     * request timeout.
     */
    CompletableFuture<Members> change(MemberRequest request);

    /**
     * Waits until every group has committed the removal or promotion of a member. Until then, a group still computes
     * its majority from its former voters, and may lose that majority if one of them stops.
     *
     * @param decided the result of {@link #change}, with which the returned future also completes
     * @return a future that fails with a {@link ReplicationException} after the request timeout. The groups carry out
     *     the change even then
     */
    CompletableFuture<Members> inForce(long member, Members decided);
}
