package io.mandate.keyspace.api;

/**
 * The size limit that the proposing node puts on the response to one write, because it has memory only for that much.
 * If the {@link AnswerRules} are replicated, a write whose response would be larger is refused and has no effect;
 * otherwise this limit is ignored. {@link AnswerSize} defines the size.
 *
 * @param bytes 1 or more
 * @param isLast false if, after a refusal, the proposer reserves more memory and proposes the request again. Such a
 *     refusal is not stored as the result of the request's id
 */
public record AnswerBound(int bytes, boolean isLast) {
    /** No limit of the request's own; only the {@link AnswerRules} apply. */
    public static final AnswerBound NONE = new AnswerBound(Integer.MAX_VALUE, true);

    public AnswerBound {
        if (bytes < 1) {
            throw new IllegalArgumentException("the bound of an answer, " + bytes + " bytes, is below 1");
        }
    }
}
