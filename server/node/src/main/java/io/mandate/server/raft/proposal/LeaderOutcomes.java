package io.mandate.server.raft.proposal;

import io.mandate.keyspace.api.Outcome;
import io.mandate.raft.Position;
import io.mandate.server.raft.ReplicationException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's outcomes for requests that this follower has forwarded. They are held back until the follower has
 * applied the requests too, so that a client's next read or watch on this node sees its write.
 *
 * @param outcomes in the order of {@code proposals}, with null for each that has failed; shorter if the response was
 *     partly unreadable
 * @param applied an entry at or after the requests' entry; the start of the log if the response was unreadable
 */
public record LeaderOutcomes(List<Proposal> proposals, List<@Nullable Outcome> outcomes, Position applied) {
    /** Completes the proposals that have not failed meanwhile. */
    void complete() {
        for (int i = 0; i < outcomes.size(); i++) {
            Outcome outcome = outcomes.get(i);
            if (outcome != null) {
                proposals.get(i).complete(outcome);
            }
        }
    }

    /**
     * Fails the overdue proposals, as etcd does on a member that is behind. Returns whether all proposals are overdue.
     */
    boolean expire(long nowNanos) {
        boolean all = true;
        for (Proposal proposal : proposals) {
            if (proposal.isOverdue(nowNanos)) {
                proposal.fail(new ReplicationException(
                        ReplicationException.Kind.TIMED_OUT, "this member has not applied the request in time"));
            } else {
                all = false;
            }
        }
        return all;
    }
}
