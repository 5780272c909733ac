package io.mandate.raft;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A member that asks for votes. */
final class Candidate implements Role {
    private final Poll poll;

    /**
     * The election of this term, if the member has stood in it. A pre-vote does not change the term, so votes that slow
     * disks have delayed beyond the timeout still count during the pre-votes that follow.
     */
    private final @Nullable Poll election;

    private long dueNanos;

    /** @param before the member's role until now */
    Candidate(Poll poll, Role before, long dueNanos) {
        this.poll = poll;
        this.election = poll.isPreVote() ? openElectionOf(before) : poll;
        this.dueNanos = dueNanos;
    }

    private static @Nullable Poll openElectionOf(Role role) {
        return role instanceof Candidate candidate ? candidate.election : null;
    }

    @Override
    public long leader() {
        return HardState.NOBODY;
    }

    @Override
    public long dueNanos() {
        return dueNanos;
    }

    @Override
    public void postpone(long nanos) {
        dueNanos += nanos;
    }

    /** What it has asked for last. */
    Poll poll() {
        return poll;
    }

    /** The poll that an answer of the present term belongs to. */
    Optional<Poll> pollOf(boolean preVote) {
        return preVote ? Optional.of(poll).filter(Poll::isPreVote) : Optional.ofNullable(election);
    }
}
