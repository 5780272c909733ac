package io.mandate.election.guard;

import io.mandate.election.Term;
import io.mandate.election.internal.TermAccess;

/**
 * The resource has seen a larger fencing token: another leader has begun. Nothing was written, and the term is over.
 */
public final class StaleTokenException extends GuardException {
    private static final long serialVersionUID = 1L;

    private final long token;
    private final long largestToken;

    private StaleTokenException(String resource, Term term, long largestToken) {
        super(
                "write to " + resource + " refused, nothing was written: token " + term.token() + " of "
                        + term.candidate() + " in election " + term.election() + " is smaller than " + largestToken
                        + ", which the resource has seen; another leader has begun: stop this work",
                null);
        this.token = term.token();
        this.largestToken = largestToken;
    }

    /** Also ends the term. */
    public static StaleTokenException of(String resource, Term term, long largestToken) {
        TermAccess.superseded(term);
        return new StaleTokenException(resource, term, largestToken);
    }

    /** The token of the refused term. */
    public long token() {
        return token;
    }

    /** The largest token that the resource has seen. */
    public long largestToken() {
        return largestToken;
    }
}
