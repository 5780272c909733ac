package io.mandate.keyspace.api;

/**
 * The largest {@linkplain AnswerSize answer} for which the proposer of a request has room.
 *
 * @param bytes 1 or more
 * @param isLast false if the proposer makes more room after a refusal, and proposes the request again. Such a refusal
 *     is not kept as the answer to the request's id
 */
public record AnswerBound(int bytes, boolean isLast) {
    /** Leaves the bound to the {@link AnswerRules}. */
    public static final AnswerBound NONE = new AnswerBound(Integer.MAX_VALUE, true);

    public AnswerBound {
        if (bytes < 1) {
            throw new IllegalArgumentException("the bound of an answer, " + bytes + " bytes, is below 1");
        }
    }
}
