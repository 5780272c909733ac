package io.mandate.raft;

import io.mandate.raft.Message.VoteRequest.Purpose;
import java.util.HashMap;
import java.util.Map;

/** A member that asks for votes. */
final class Candidate implements Role {
    private final Purpose purpose;
    private final long dueNanos;
    private final Map<Long, Boolean> votes = new HashMap<>();

    Candidate(Purpose purpose, long dueNanos) {
        this.purpose = purpose;
        this.dueNanos = dueNanos;
    }

    @Override
    public long leader() {
        return Ballot.NOBODY;
    }

    @Override
    public long dueNanos() {
        return dueNanos;
    }

    boolean isPreVote() {
        return purpose == Purpose.PRE_VOTE;
    }

    void voted(long member, boolean granted) {
        votes.putIfAbsent(member, granted);
    }

    boolean hasWon(Configuration configuration) {
        return configuration.hasMajority(voter -> votes.getOrDefault(voter, false));
    }

    boolean hasLost(Configuration configuration) {
        return configuration.hasMajority(voter -> !votes.getOrDefault(voter, true));
    }
}
