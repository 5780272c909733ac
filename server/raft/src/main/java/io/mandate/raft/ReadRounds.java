package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * The linearizable reads that wait for a leader's proof that it still leads (§6.4, ReadIndex). All reads that arrive
 * during a round share the next one. A round's number travels in every {@link Message.AppendRequest}, so a round that
 * meets entries on their way costs no message.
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
