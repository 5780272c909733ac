package io.mandate.raft;

import io.mandate.raft.Message.VoteRequest.Purpose;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A member that asks for votes. */
final class Candidate implements Role {
    private final Purpose purpose;
    private final long dueNanos;
    private final Map<Long, Boolean> votes = new HashMap<>();
    private final Set<Long> abstentions = new HashSet<>();
    private boolean askedLearners;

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

    Purpose purpose() {
        return purpose;
    }

    boolean isPreVote() {
        return purpose == Purpose.PRE_VOTE;
    }

    void voted(long member, boolean granted) {
        votes.putIfAbsent(member, granted);
    }

    void abstained(long member) {
        abstentions.add(member);
    }

    /** @param lostDisks see {@link RaftCore#setLostDisks} */
    boolean hasWon(Configuration configuration, Set<Long> lostDisks) {
        return configuration.hasMajority(voter -> votes.getOrDefault(voter, false))
                || (haveVotersAgreed(configuration, lostDisks)
                        && configuration.possibleVoters().stream().allMatch(learner -> yields(learner, lostDisks)));
    }

    /** The learners that must be asked now: once, when nothing else is missing. */
    List<Long> learnersToAsk(Configuration configuration, Set<Long> lostDisks) {
        if (askedLearners || !haveVotersAgreed(configuration, lostDisks)) {
            return List.of();
        }
        askedLearners = true;
        return configuration.possibleVoters();
    }

    private boolean haveVotersAgreed(Configuration configuration, Set<Long> lostDisks) {
        return configuration.hasMajority(this::agrees) && isUnopposed(configuration, lostDisks);
    }

    private boolean yields(long member, Set<Long> lostDisks) {
        return agrees(member) || (lostDisks.contains(member) && !votes.containsKey(member));
    }

    private boolean agrees(long voter) {
        return votes.getOrDefault(voter, false) || abstentions.contains(voter);
    }

    /**
     * Abstentions count if every voter agrees. A majority has acknowledged each committed entry, and only a minority is
     * damaged, so one of them still has the entry and would have refused a candidate without it. What the others miss
     * was never committed (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018). A voter
     * whose disk is lost is one of that minority, and has nothing to refuse with.
     */
    private boolean isUnopposed(Configuration configuration, Set<Long> lostDisks) {
        return configuration.voters().stream().allMatch(voter -> yields(voter, lostDisks));
    }

    boolean hasLost(Configuration configuration) {
        return configuration.hasMajority(voter -> !votes.getOrDefault(voter, true));
    }
}
