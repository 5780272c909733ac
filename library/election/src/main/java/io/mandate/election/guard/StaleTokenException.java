package io.mandate.election.guard;

import io.mandate.election.Term;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.TermAccess;

/**
 * Thrown if a guard refuses a write because another term has written to the resource: a term with a larger or the same
 * fencing token, or a term of another store. Nothing was written, and the refused term has been ended.
 *
 * @apiNote For applications.
 */
public final class StaleTokenException extends GuardException {
    private static final long serialVersionUID = 1L;

    private final long token;
    private final long largestToken;

    private StaleTokenException(String resource, Term term, long largestToken, String why) {
        super(
                "write to " + resource + " refused, nothing was written: token " + term.token() + " of "
                        + term.candidate() + " in election " + term.election() + " " + why,
                null);
        this.token = term.token();
        this.largestToken = largestToken;
    }

    /**
     * Ends a term whose token is smaller than the token of the resource, and returns the exception for the guard to
     * throw.
     */
    public static StaleTokenException of(String resource, Term term, long largestToken) {
        boolean suspect = TermAccess.stateOf(term).isRefusalSuspect();
        String why = "is smaller than " + largestToken
                + ", which the resource has seen; another leader has begun: stop this work";
        String advice = ". If later terms are refused too, the election has changed its store or lost its data: "
                + Refusal.REMEDY;
        return refuse(resource, term, largestToken, "", suspect, suspect ? why + advice : why);
    }

    static StaleTokenException ofOtherTerm(String resource, Term term) {
        String why = "has been used by another term, which has written to the resource; " + Refusal.REMEDY;
        return refuse(resource, term, term.token(), "another term", true, why);
    }

    static StaleTokenException ofOtherStore(String resource, Term term, long largestToken) {
        String why = "cannot be compared with token " + largestToken
                + " of the resource, which is from another store or a later move; " + Refusal.REMEDY;
        return refuse(resource, term, largestToken, "another store", true, why);
    }

    private static StaleTokenException refuse(
            String resource, Term term, long largest, String writer, boolean suspect, String why) {
        TermAccess.stateOf(term)
                .refused(new Refusal(resource, term.token(), largest, writer, suspect, StaleTokenException.class));
        TermAccess.superseded(term);
        return new StaleTokenException(resource, term, largest, why);
    }

    /** Returns the fencing token of the refused term. */
    public long token() {
        return token;
    }

    /** Returns the largest fencing token that the resource has seen. */
    public long largestToken() {
        return largestToken;
    }
}
