package io.mandate.keyspace.api;

/**
 * The limits of the answers kept for retried requests. They affect outcomes, so they must be the same on all nodes.
 *
 * @param answersPerSessionMax the maximum number of answers that are kept for one client session; older ones are
 *     forgotten, and a retry of their requests is refused
 * @param answerBytesMax the maximum size of the answers of all sessions; beyond it the oldest are forgotten. The
 *     {@link AnswerRules} of an entry can lower it
 */
public record KeyspaceLimits(int answersPerSessionMax, long answerBytesMax) {

    /** 256 answers a session, more than a client has requests in flight, and 64 MiB in total. */
    public static final KeyspaceLimits DEFAULT = new KeyspaceLimits(256, 64L << 20);

    public KeyspaceLimits {
        if (answersPerSessionMax < 1 || answerBytesMax < 0) {
            throw new IllegalArgumentException("answersPerSessionMax " + answersPerSessionMax
                    + " must be 1 or more, answerBytesMax " + answerBytesMax + " 0 or more");
        }
    }
}
