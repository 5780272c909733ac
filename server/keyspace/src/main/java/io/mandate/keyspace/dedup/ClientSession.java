package io.mandate.keyspace.dedup;

import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.codec.OutcomeCodec;
import io.mandate.keyspace.codec.Sink;
import io.mandate.keyspace.index.LongTable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The stored responses of one client session, from which a retried request is answered instead of being applied twice.
 * They are sorted by the requests' sequence numbers, and the session remembers the highest number whose response was
 * evicted.
 *
 * <p>Only the writer thread changes a session, by copy-on-write: a session from an earlier generation of its
 * {@link LongTable} may belong to a snapshot in progress, so it is copied first.
 */
public final class ClientSession extends LongTable.Entry {

    /**
     * The outcome that is kept for a request id. The answers of all sessions are linked in the order in which they were
     * added; only the writer uses the links.
     */
    public static final class Answer {
        /** The bytes that each stored answer is charged in addition to its encoded size. */
        static final int OVERHEAD_BYTES = 64;

        /**
         * The encoded size above which an outcome may be kept as an object instead of being encoded. The object shares
         * its key-values with the keyspace, so it takes less memory than its encoding.
         */
        private static final int ENCODED_BYTES_MAX = 1 << 20;

        /** The size that a lost answer is charged. It is above any size limit, and far from an overflow. */
        private static final long TOO_LARGE_BYTES = 1L << 60;

        public final long sessionId;
        public final long sequence;
        public final long owner;
        public final long stamp;
        final long sizeBytes;

        /** The {@linkplain AnswerSize size} of the outcome, capped at {@link Integer#MAX_VALUE}. */
        public final int answerBytes;

        /**
         * The encoded outcome ({@code byte[]}), which holds no references into the keyspace, or the {@link Outcome}
         * itself if it is large.
         */
        private final Object content;

        @Nullable
        Answer before;

        @Nullable
        Answer after;

        public Answer(long sessionId, long sequence, long stamp, Outcome outcome, long owner) {
            this(sessionId, sequence, stamp, outcome, owner, false);
        }

        /** @param mayShare whether a large outcome is kept as an object; if false, it is always encoded */
        Answer(long sessionId, long sequence, long stamp, Outcome outcome, long owner, boolean mayShare) {
            this.owner = owner;
            this.sessionId = sessionId;
            this.sequence = sequence;
            this.stamp = stamp;
            long encodedBytes = OutcomeCodec.longSize(outcome);
            boolean isLost = outcome instanceof Outcome.Refused refused
                    && refused.reason() == Outcome.Refused.Reason.ANSWER_LOST;
            this.sizeBytes = isLost ? TOO_LARGE_BYTES : OVERHEAD_BYTES + encodedBytes;
            this.answerBytes = (int) Math.min(Integer.MAX_VALUE, AnswerSize.of(outcome));
            this.content = mayShare && encodedBytes > ENCODED_BYTES_MAX ? outcome : encode(outcome, encodedBytes);
        }

        private static byte[] encode(Outcome outcome, long encodedBytes) {
            ByteBuffer encoded = ByteBuffer.allocate(Math.toIntExact(encodedBytes));
            OutcomeCodec.write(outcome, encoded);
            return encoded.array();
        }

        public Outcome outcome() {
            return content instanceof byte[] encoded ? OutcomeCodec.read(ByteBuffer.wrap(encoded)) : (Outcome) content;
        }

        /** Writes the outcome as {@link OutcomeCodec} does. */
        public void writeOutcome(Sink sink) {
            if (content instanceof byte[] encoded) {
                sink.octets(encoded);
            } else {
                OutcomeCodec.write((Outcome) content, sink);
            }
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
            resize();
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
        if (answers.length > 4 * (count() + 1)) {
            resize();
        }
    }

    private void resize() {
        int count = count();
        @Nullable Answer[] resized = new Answer[Math.max(2, count * 2)];
        System.arraycopy(answers, start, resized, 0, count);
        answers = resized;
        start = 0;
        end = count;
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
