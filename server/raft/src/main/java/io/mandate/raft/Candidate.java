package io.mandate.raft;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A member that asks for votes. */
final class Candidate implements Role {
    private final Poll poll;

    /**
     * The real election of this term; null if the member has only asked for pre-votes. It stays open during later
     * pre-votes, which do not change the term, so votes that slow disks have delayed beyond the timeout still count.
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

    /** Returns the latest poll, which is a pre-vote or an election. */
    Poll poll() {
        return poll;
    }

    /** Returns the poll that a response of the present term belongs to; empty if no poll of that kind is open. */
    Optional<Poll> pollOf(boolean preVote) {
        return preVote ? Optional.of(poll).filter(Poll::isPreVote) : Optional.ofNullable(election);
    }
}
