package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * The linearizable reads that wait for a leader's proof that it still leads (Raft thesis §6.4, ReadIndex). All reads
 * that arrive during a round share the next one. A round's number travels in every {@link Message.AppendRequest}, so a
 * round needs no extra message if entries are sent anyway.
 */
final class ReadRounds {
    /** The number before a term's first round. An answer with it confirms no read. */
    static final long NONE = 0;

    /** The latest ticket of each member that waits for the next round. */
    private Map<Long, Long> waiting = new HashMap<>();

    /** As {@link #waiting}, for the present round. */
    private Map<Long, Long> asked = Map.of();

    private long round;
    private long readIndex;

    /** Adds the reads of a member up to a ticket. */
    void add(long member, long ticket) {
        waiting.merge(member, ticket, Math::max);
    }

    /** The number of the latest round, from 1; 0 before the first. */
    long round() {
        return round;
    }

    /**
     * Begins a round if one is needed and none is under way.
     *
     * @param committedIndex what the reads must see: all that the leader knows to be committed
     */
    void begin(long committedIndex) {
        if (asked.isEmpty() && !waiting.isEmpty()) {
            check(committedIndex >= readIndex, "the read index falls from %d to %d", readIndex, committedIndex);
            asked = waiting;
            waiting = new HashMap<>();
            round++;
            readIndex = committedIndex;
        }
    }

    /**
     * Advances the round number without beginning a new round, and returns it. A response with this number was
     * certainly sent after this call.
     */
    long skip() {
        return ++round;
    }

    /**
     * Returns the round to put into the rejection of a request from an earlier term, which is always {@link #NONE}. The
     * request's sender may lead the present term by now, and would mistake the old round for one of this term.
     */
    static long confirmedBy(Message.AppendRequest refused) {
        return NONE;
    }

    /** The round that a rejection confirms, or none if this leader has not begun it: it would confirm future reads. */
    long confirmedBy(Message.AppendRejection rejection) {
        return rejection.round() <= round ? rejection.round() : NONE;
    }

    /** Ends the present round if a majority has responded to it; {@code answer} gets each member and its ticket. */
    void end(long roundOfMajority, ObjLongConsumer<Long> answer) {
        if (!asked.isEmpty() && isConfirmed(roundOfMajority)) {
            Map<Long, Long> answered = asked;
            asked = Map.of();
            answered.forEach((member, ticket) -> answer.accept(member, ticket));
        }
    }

    private boolean isConfirmed(long roundOfMajority) {
        return roundOfMajority >= round;
    }

    /** The index that the reads of the present round must see. */
    long readIndex() {
        return readIndex;
    }
}
