package io.mandate.raft;

import java.util.List;

/**
 * A message between two members of a group. Messages may be lost, repeated, delayed and reordered.
 *
 * <p>Each has the sender's Raft term. A member that sees a later term than its own adopts it (Raft thesis §3.3).
 */
public sealed interface Message {
    long from();

    long to();

    long term();

    /**
     * Asks for a vote (§3.4).
     *
     * @param last the end of the candidate's log
     * @param purpose what the vote is for
     */
    record VoteRequest(long from, long to, long term, Position last, Purpose purpose) implements Message {
        public enum Purpose {
            /**
             * A pre-vote, which asks whether an election could be won. The request has the present term, but asks about
             * a vote in the next one (§9.6).
             */
            PRE_VOTE,
            ELECTION,
            /**
             * An election that the leader has asked for. Voters take part even though they still hear that leader
             * (§4.2.3).
             */
            TRANSFER
        }
    }

    /**
     * Grants or refuses a vote.
     *
     * @param preVote whether this is the answer to a pre-vote
     */
    record VoteResponse(long from, long to, long term, boolean preVote, boolean granted) implements Message {}

    /**
     * Replicates entries (§3.5). Without entries it is a heartbeat.
     *
     * @param previous the position before the first entry
     * @param committedIndex the leader's commit index
     * @param round the leader's latest read round (§6.4)
     */
    record AppendRequest(
            long from, long to, long term, Position previous, List<Entry> entries, long committedIndex, long round)
            implements Message {
        public AppendRequest {
            entries = List.copyOf(entries);
        }

        /** The index up to which the logs are equal if the receiver accepts. */
        long lastIndex() {
            return previous.index() + entries.size();
        }

        /**
         * Returns the index that the receiver may commit if it accepts. It is capped at this request's last entry,
         * because later entries in the receiver's log may differ from the leader's.
         */
        long committedInBoth() {
            return Math.min(committedIndex, lastIndex());
        }
    }

    /**
     * Accepts an {@link AppendRequest}: the follower's log matches the leader's up to {@code matchIndex}, and is
     * durable that far.
     *
     * @param requestedIndex the index before the entries of the request
     * @param round the request's round
     * @param wantsCommits whether the follower wants to be told of each commit at once
     */
    record AppendResponse(
            long from, long to, long term, long requestedIndex, long matchIndex, long round, boolean wantsCommits)
            implements Message {}

    /**
     * Rejects an {@link AppendRequest}, because the follower's log lacks the entry that precedes the request's entries,
     * or the follower is in a later term.
     *
     * @param requestedIndex the index of that entry
     * @param lastPossible the last position at which both logs may be equal
     * @param round the request's round; 0 if the request is of an earlier term, whose rounds were counted separately
     */
    record AppendRejection(long from, long to, long term, long requestedIndex, Position lastPossible, long round)
            implements Message {}

    /** Tells a member that its caller has received the whole content of the leader's snapshot (§5). */
    record SnapshotReceived(long from, long to, long term, Snapshot snapshot) implements Message {}

    /** Asks the leader up to which index a read must wait (§6.4). */
    record ReadRequest(long from, long to, long term, long ticket) implements Message {}

    /** Answers all read requests of the member up to this ticket. */
    record ReadResponse(long from, long to, long term, long ticket, long index) implements Message {}

    /** Asks a member to campaign at once, because the leader transfers its leadership (§3.10). */
    record TimeoutNow(long from, long to, long term) implements Message {}

    /**
     * Takes the place of a granted vote if the candidate may lack an entry that the sender has lost, see
     * {@link HardState#possiblyLost}.
     */
    record Abstention(long from, long to, long term, boolean preVote) implements Message {}

    /**
     * States what a member is known to have had on its disk, so that the member can detect a rollback to an older
     * image. It is valid in every term, and changes nobody's term by itself.
     *
     * @param member the receiver, or a member that the receiver can check later
     * @param seenTerm a term in which that member has sent a message
     * @param acknowledged a committed entry that it has acknowledged, or {@link Position#ZERO}
     */
    record RollbackCheck(long from, long to, long term, long member, long seenTerm, Position acknowledged)
            implements Message {}

    /**
     * Takes the place of an {@link AppendResponse} while the sender {@linkplain HardState#isRecovering is recovering}.
     * The leader goes on sending entries, but the response commits none and confirms no read.
     *
     * @param nonce tells this recovery from earlier ones
     */
    record RecoveryRequest(long nonce, AppendResponse response) implements Message {
        @Override
        public long from() {
            return response.from();
        }

        @Override
        public long to() {
            return response.to();
        }

        @Override
        public long term() {
            return response.term();
        }
    }

    /**
     * The leader ends a member's recovery, because no vote that the member has forgotten can count any more.
     *
     * @param last the end of the leader's log, beyond which the receiver has acknowledged nothing that matters
     */
    record RecoveryResponse(long from, long to, long term, long nonce, Position last) implements Message {}
}
