package io.mandate.raft;

import io.mandate.raft.Message.VoteRequest.Purpose;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts the responses in one election or pre-vote, and decides whether the candidate has won. Normally a majority of
 * votes wins. A voter whose log is possibly truncated may abstain instead, and abstentions count only if every voter
 * that the operator has not given up has voted for the candidate or abstained, and these are a majority.
 *
 * <p>In that case the candidate also asks each learner that is due for promotion, because the promotion may be among
 * the lost entries. With an even number of voters, the new voter and a damaged minority form a majority, so the new
 * voter may have the only copy of a committed entry. A learner that knows of its promotion answers like any voter. One
 * that does not has never counted towards a commit, and never refuses.
 */
final class Poll {
    private final Purpose purpose;
    private final boolean needsAll;
    private final Set<Long> givenUp;
    private final Map<Long, Boolean> votes = new HashMap<>();
    private final Set<Long> abstentions = new HashSet<>();
    private final Set<Long> reconnected = new HashSet<>();
    private boolean askedLearners;

    /**
     * Creates a poll without answers.
     *
     * @param needsAll whether a majority of votes is not enough, because the candidate is recovering
     * @param givenUp see {@link RaftCore#giveUp}
     */
    Poll(Purpose purpose, boolean needsAll, Set<Long> givenUp) {
        this.purpose = purpose;
        this.needsAll = needsAll;
        this.givenUp = givenUp;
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
        if (!reconnected.contains(member)) {
            abstentions.add(member);
        }
    }

    /**
     * Records a new connection to a member, whose abstention is then ignored in this poll. The member may have
     * restarted since the poll began, and may have won this very term and forgotten that. Its abstention counts again
     * in the next poll.
     */
    void reconnected(long member) {
        reconnected.add(member);
    }

    boolean isWon(Configuration configuration) {
        return (!needsAll && configuration.hasMajority(voter -> votes.getOrDefault(voter, false)))
                || (haveVotersAgreed(configuration)
                        && configuration.possibleVoters().stream().allMatch(this::yields));
    }

    /** Returns the learners that must be asked now. They are returned only once, when all voters have agreed. */
    List<Long> learnersToAsk(Configuration configuration) {
        if (askedLearners || !haveVotersAgreed(configuration)) {
            return List.of();
        }
        askedLearners = true;
        return configuration.possibleVoters();
    }

    private boolean haveVotersAgreed(Configuration configuration) {
        return configuration.hasMajority(this::agrees) && isUnopposed(configuration);
    }

    private boolean yields(long member) {
        return agrees(member) || givenUp.contains(member);
    }

    private boolean agrees(long voter) {
        return votes.getOrDefault(voter, false) || abstentions.contains(voter);
    }

    /**
     * Whether every voter has voted for the candidate, has abstained, or was given up, so that abstentions may count. A
     * voter that still has a committed entry would have refused a candidate without it. So whatever the candidate lacks
     * was never committed, or is on no disk any more (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based
     * Storage", FAST 2018).
     */
    private boolean isUnopposed(Configuration configuration) {
        return configuration.voters().stream().allMatch(this::yields);
    }

    boolean isLost(Configuration configuration) {
        return configuration.hasMajority(voter -> !votes.getOrDefault(voter, true));
    }
}
