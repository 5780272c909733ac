package io.mandate.keyspace.api;

/**
 * Tells the keyspace how large a response it may build while it applies a request from the Raft log, and what to do if
 * the response is larger. A small write can have a huge response, such as a delete that returns the previous values.
 *
 * @param bytesMax the largest {@linkplain AnswerSize answer}
 * @param keptBytesMax the most bytes of answers that are kept for retries, if less than
 *     {@link KeyspaceLimits#answerBytesMax}
 * @param isReplicated whether the bounds, and the request's {@link AnswerBound}, are in the log, and so the same on all
 *     replicas. A request whose answer is too large is then refused. Otherwise the bounds must not change the state:
 *     the request takes effect, and only its answer is {@linkplain Outcome.Refused.Reason#ANSWER_LOST lost}
 * @param isAwaited whether somebody on this replica waits for the answer. If not, the outcome may lack its key-values
 *     and the counts of its ranges
 */
public record AnswerRules(long bytesMax, long keptBytesMax, boolean isReplicated, boolean isAwaited) {
    /** Every answer is built, whatever its size. */
    public static final AnswerRules UNLIMITED = local(Long.MAX_VALUE, true);

    /** Returns the rules for a log entry that carries no size limits, so that only this replica's own limit applies. */
    public static AnswerRules local(long bytesMax, boolean isAwaited) {
        return new AnswerRules(bytesMax, Long.MAX_VALUE, false, isAwaited);
    }
}
