package io.mandate.election.internal;

/**
 * A guard has refused a write because of the term that made it.
 *
 * @param largestToken the token that the resource has
 * @param lasting whether the next term will be refused too; otherwise a successor may simply have written
 * @param thrown the class of what the guard throws
 */
public record Refusal(String resource, long token, long largestToken, boolean lasting, Class<?> thrown) {
    /** What ends a refusal that lasts. */
    public static final String REMEDY =
            "after a change of the election's store or name, or a restore, run 'mandate move'"
                    + " or ElectionMove; if that was done, again with --above-token";

    /** More than frameworks wrap around an exception; bounds the search if causes form a ring. */
    private static final int CAUSES_MAX = 16;

    /** Names the resource, both tokens and the remedy. It is short, because the record of a job keeps it. */
    public String text() {
        return "resource " + resource + " has token " + largestToken + " and refuses token " + token + ": " + REMEDY;
    }

    /** Whether work has failed by a refusal of this kind. */
    public boolean isKindOf(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && !thrown.isInstance(cause) && depth < CAUSES_MAX; depth++) {
            cause = cause.getCause();
        }
        return thrown.isInstance(cause);
    }
}
