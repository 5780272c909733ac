package io.mandate.keyspace.dedup;

import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.codec.OutcomeCodec;
import io.mandate.keyspace.index.LongTable;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The answers kept for one session, in the order of their sequence numbers, and the number up to which answers were
 * forgotten. Used by the writer only. It changes a session only in the table's generation in which the session was
 * created; one of an older generation may be part of a capture, and is copied first.
 */
public final class ClientSession extends LongTable.Entry {

    /**
     * The outcome that is kept for a request id. The answers of all sessions are linked in the order in which they were
     * added; only the writer uses the links.
     */
    public static final class Answer {
        /** The memory of an answer in addition to its encoded size. */
        private static final int OVERHEAD_BYTES = 64;

        public final long sessionId;
        public final long sequence;
        public final long owner;
        public final long stamp;
        public final Outcome outcome;
        final long sizeBytes;

        @Nullable
        Answer before;

        @Nullable
        Answer after;

        public Answer(long sessionId, long sequence, long stamp, Outcome outcome, long owner) {
            this.owner = owner;
            this.sessionId = sessionId;
            this.sequence = sequence;
            this.stamp = stamp;
            this.outcome = outcome;
            this.sizeBytes = (long) OVERHEAD_BYTES + OutcomeCodec.size(outcome);
        }
    }

    private final long generation;
    private @Nullable Answer[] answers;
    private int start;
    private int end;
    private long forgottenSequence;

    ClientSession(long id, long generation, long forgottenSequence) {
        super(id);
        this.generation = generation;
        this.forgottenSequence = forgottenSequence;
        this.answers = new Answer[2];
    }

    ClientSession copy(long newGeneration) {
        ClientSession copy = new ClientSession(id(), newGeneration, forgottenSequence);
        copy.answers = Arrays.copyOfRange(answers, start, Math.max(end, start + 2));
        copy.end = end - start;
        return copy;
    }

    long generation() {
        return generation;
    }

    /**
     * The highest sequence number whose answer was forgotten. For a lower number without an answer it is unknown
     * whether its request was applied.
     */
    public long forgottenSequence() {
        return forgottenSequence;
    }

    public int count() {
        return end - start;
    }

    /** The {@code index}th answer, by sequence number. */
    public Answer at(int index) {
        return Objects.requireNonNull(answers[start + index]);
    }

    @Nullable
    Answer find(long sequence) {
        int slot = slotOf(sequence);
        Answer answer = slot < end ? answers[slot] : null;
        return answer != null && answer.sequence == sequence ? answer : null;
    }

    void add(Answer answer) {
        if (end == answers.length) {
            int count = count();
            @Nullable Answer[] larger = new Answer[Math.max(2, count * 2)];
            System.arraycopy(answers, start, larger, 0, count);
            answers = larger;
            start = 0;
            end = count;
        }
        int slot = slotOf(answer.sequence);
        System.arraycopy(answers, slot, answers, slot + 1, end - slot);
        answers[slot] = answer;
        end++;
    }

    /** Removes an answer. */
    void forget(Answer answer) {
        int slot = slotOf(answer.sequence);
        System.arraycopy(answers, start, answers, start + 1, slot - start);
        answers[start++] = null;
        forgottenSequence = Math.max(forgottenSequence, answer.sequence);
    }

    private int slotOf(long sequence) {
        int low = start;
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (at(middle - start).sequence < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
