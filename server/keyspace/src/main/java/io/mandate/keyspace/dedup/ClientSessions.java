package io.mandate.keyspace.dedup;

import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.dedup.ClientSession.Answer;
import io.mandate.keyspace.index.LongTable;
import org.jspecify.annotations.Nullable;

/**
 * De-duplicates requests: stores the outcome of each request that has an id, so that a retry gets the same outcome and
 * is not applied again (invariant S3 in ARCHITECTURE.md). Used only by the thread that applies commands.
 *
 * <p>Eviction depends only on the log, so it is the same on all nodes. A session that exceeds
 * {@link KeyspaceLimits#answersPerSessionMax} loses the answers with its lowest sequence numbers. If all answers
 * together exceed {@link KeyspaceLimits#answerBytesMax}, the oldest are evicted. A whole session is removed when its
 * lease ends.
 *
 * <p>Refusals are kept too: a request that was refused must not be applied when it is sent again.
 */
public final class ClientSessions {
    /**
     * The heap overhead of an answer: its object, the header and padding of its array, and its slots in the session.
     */
    private static final int ANSWER_HEAP_BYTES = 72 + 24 + 16;

    /** The heap overhead of a session: its object, its smallest array, and its slots in the table. */
    private static final int SESSION_HEAP_BYTES = 48 + 32 + 16;

    private final LongTable<ClientSession> table = new LongTable<>();
    private final KeyspaceLimits limits;
    private @Nullable Answer oldest;
    private @Nullable Answer newest;
    private long answerBytes;
    private long answerCount;
    private long stamps;

    public ClientSessions(KeyspaceLimits limits) {
        this.limits = limits;
    }

    /**
     * The answer of the first application of this request; null if it is new, or if its answer was
     * {@linkplain #isForgotten forgotten}.
     */
    @Nullable
    public Answer firstAnswer(Request.RequestId id) {
        ClientSession session = table.get(id.sessionId());
        Answer answer = session == null ? null : session.find(id.sequence());
        return answer == null || answer.owner != id.owner() ? null : answer;
    }

    /** Whether a request without a kept answer, or with another owner's answer, may have been applied before. */
    public boolean isForgotten(Request.RequestId id) {
        ClientSession session = table.get(id.sessionId());
        return session != null && (id.sequence() <= session.forgottenSequence() || session.find(id.sequence()) != null);
    }

    /**
     * Stores a request's outcome, and evicts answers beyond the limits. The outcome {@code ANSWER_LOST} counts as
     * larger than the size limit, so it evicts all answers, including itself.
     */
    public void remember(Request.RequestId id, Outcome outcome, AnswerRules rules) {
        stamps++;
        restore(new Answer(id.sessionId(), id.sequence(), stamps, outcome, id.owner(), !rules.isReplicated()));
        ClientSession session = forChange(id.sessionId());
        if (session.count() > limits.answersPerSessionMax()) {
            forget(session, session.at(0));
        }
        forgetBeyond(rules);
    }

    /** Forgets the oldest answers until the rest is within the bound. */
    public void forgetBeyond(AnswerRules rules) {
        while (answerBytes > bytesMax(rules) && oldest != null) {
            forget(forChange(oldest.sessionId), oldest);
        }
    }

    /** The bound of all kept answers. */
    public long bytesMax(AnswerRules rules) {
        return rules.isReplicated() ? Math.min(limits.answerBytesMax(), rules.keptBytesMax()) : limits.answerBytesMax();
    }

    /** The size of the kept answers, as their bound counts it. */
    public long bytes() {
        return answerBytes;
    }

    public long heapBytes() {
        return answerBytes
                + answerCount * (ANSWER_HEAP_BYTES - Answer.OVERHEAD_BYTES)
                + (long) table.size() * SESSION_HEAP_BYTES;
    }

    /** Removes a session, if it exists. */
    public void end(long sessionId) {
        ClientSession session = table.get(sessionId);
        if (session != null) {
            for (int i = 0; i < session.count(); i++) {
                unlink(session.at(i));
            }
            table.remove(sessionId);
        }
    }

    public LongTable.Captured<ClientSession> capture() {
        return table.capture();
    }

    /**
     * The number of answers that were ever stored. Each answer gets the next number as its stamp, which gives the order
     * of eviction.
     */
    public long stamps() {
        return stamps;
    }

    public void stamps(long newStamps) {
        stamps = newStamps;
    }

    /** Adds the session of a snapshot, without its answers. */
    public void restore(long sessionId, long forgottenSequence) {
        table.put(new ClientSession(sessionId, table.generation(), forgottenSequence));
    }

    /** Adds an answer. Must be called in the order of the stamps. */
    public void restore(Answer answer) {
        forChange(answer.sessionId).add(answer);
        answer.before = newest;
        if (newest == null) {
            oldest = answer;
        } else {
            newest.after = answer;
        }
        newest = answer;
        answerBytes += answer.sizeBytes;
        answerCount++;
    }

    private ClientSession forChange(long sessionId) {
        ClientSession session = table.get(sessionId);
        if (session != null && session.generation() == table.generation()) {
            return session;
        }
        ClientSession fresh = session == null
                ? new ClientSession(sessionId, table.generation(), 0)
                : session.copy(table.generation());
        table.put(fresh);
        return fresh;
    }

    private void forget(ClientSession session, Answer answer) {
        session.forget(answer);
        unlink(answer);
    }

    private void unlink(Answer answer) {
        if (answer.before == null) {
            oldest = answer.after;
        } else {
            answer.before.after = answer.after;
        }
        if (answer.after == null) {
            newest = answer.before;
        } else {
            answer.after.before = answer.before;
        }
        answer.before = null;
        answer.after = null;
        answerBytes -= answer.sizeBytes;
        answerCount--;
    }
}
