package io.mandate.election.internal;

/**
 * The details of a write that a guard has refused because of its term, for the log and the health report.
 *
 * @param largestToken the fencing token that the resource has
 * @param writer a description of the resource's last writer, if this candidate's next term will be refused too; empty
 *     if an ordinary successor may have written
 * @param suspect whether the likely cause is a replaced or restored store, rather than a paused leader
 * @param thrown the class of the exception that the guard throws
 * @param remedy the advice to show if {@code suspect} is true
 */
public record Refusal(
        String resource,
        long token,
        long largestToken,
        String writer,
        boolean suspect,
        Class<?> thrown,
        String remedy) {
    /** The advice for a refusal that would repeat in every term. */
    public static final String REMEDY = "move the election to the deployment that is to lead, by 'mandate move ELECTION"
            + " --name ANY --store NEW --from OLD' or mandate.move.*; if that was done, add --above-token";

    /**
     * How many causes of an exception are searched at most, in case they form a cycle. Frameworks do not wrap an
     * exception that often.
     */
    private static final int CAUSES_MAX = 16;

    public Refusal(String resource, long token, long largestToken, String writer, boolean suspect, Class<?> thrown) {
        this(resource, token, largestToken, writer, suspect, thrown, REMEDY);
    }

    /** Whether the next term will be refused too. */
    public boolean lasting() {
        return !writer.isEmpty();
    }

    /**
     * Returns a message with the resource, both tokens and any remedy. It is short, because it is stored in the record
     * of a job.
     */
    public String text() {
        return "resource " + resource + " has token " + largestToken + (lasting() ? " of " + writer : "")
                + " and refuses token " + token + ": " + (suspect ? remedy : "another leader has begun");
    }

    /** Whether the failure or one of its causes has the exception class that the guard throws for this refusal. */
    public boolean isKindOf(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && !thrown.isInstance(cause) && depth < CAUSES_MAX; depth++) {
            cause = cause.getCause();
        }
        return thrown.isInstance(cause);
    }
}
