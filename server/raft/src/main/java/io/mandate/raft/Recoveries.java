package io.mandate.raft;

import io.mandate.raft.Message.RecoveryRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Decides, on the leader, when a member whose disk was rolled back to an older image may count towards majorities
 * again. Until then the member is <em>recovering</em>, in the sense of Viewstamped Replication.
 *
 * <p>Such a member may have forgotten a vote in a later term, which the candidate still counts. So it must not count
 * for this leader until every possible candidate has responded to this leader since the recovery began. Waiting for a
 * majority, as Viewstamped Replication does, is not enough, because that candidate may be outside it.
 *
 * <p>If all members are restored from images taken at different times, there is no healthy majority. So a leader stays
 * in office while every voter responds, even if they are recovering. A recovering member may have the longest log, so
 * it campaigns too. It wins only if every voter agrees, which ends its recovery.
 */
final class Recoveries {
    /**
     * The recovery of one member.
     *
     * @param firstRound the read round that began when the leader heard of it
     * @param answeredRound the latest round that the member has answered. It confirms no read
     */
    private record Recovery(long nonce, long firstRound, long answeredRound) {}

    private final RaftLog log;
    private final ReadRounds rounds;
    private final Map<Long, Progress> others;
    private final LongPredicate isAwaited;
    private final long firstIndex;
    private final Map<Long, Recovery> recoveries = new HashMap<>();

    /**
     * Creates the tracker of recoveries for one term of a leader.
     *
     * @param others the leader's own map of the other members
     * @param isAwaited false for the leader, and for members that the operator has given up
     * @param firstIndex the index of the term's first entry
     */
    Recoveries(RaftLog log, ReadRounds rounds, Map<Long, Progress> others, LongPredicate isAwaited, long firstIndex) {
        this.log = log;
        this.rounds = rounds;
        this.others = others;
        this.isAwaited = isAwaited;
        this.firstIndex = firstIndex;
    }

    /** Records a member's recovery request, and returns whether the member may count towards majorities again. */
    boolean request(RecoveryRequest request) {
        recoveries.keySet().retainAll(others.keySet());
        Recovery known = recoveries.get(request.from());
        long firstRound = known != null && known.nonce() == request.nonce() ? known.firstRound() : rounds.skip();
        long answeredRound = Math.max(request.response().round(), known == null ? 0 : known.answeredRound());
        recoveries.put(request.from(), new Recovery(request.nonce(), firstRound, answeredRound));
        return haveAllFollowedIn(firstRound);
    }

    private boolean haveAllFollowedIn(long round) {
        return log.candidates().allMatch(member -> !isAwaited.test(member) || hasFollowedIn(member, round));
    }

    /**
     * Whether a member has responded in this read round or a later one, and has an entry of this term. That entry also
     * makes the member refuse any candidate that is a voter only in an earlier leader's configuration.
     */
    private boolean hasFollowedIn(long member, long round) {
        Progress progress = others.get(member);
        Recovery recovery = recoveries.get(member);
        return progress != null
                && progress.matchIndex() >= firstIndex
                && (progress.round() >= round || (recovery != null && recovery.answeredRound() >= round));
    }
}
