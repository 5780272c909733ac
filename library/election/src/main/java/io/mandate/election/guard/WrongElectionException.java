package io.mandate.election.guard;

import io.mandate.election.Term;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.TermAccess;

/** Thrown if a guard refuses a write because the resource belongs to another election. Nothing was written. */
public final class WrongElectionException extends GuardException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for a refused write of the given term.
     *
     * @param owner the election that the resource belongs to
     */
    public WrongElectionException(String resource, String owner, Term term) {
        super(
                "write to " + resource + " refused, nothing was written: it is guarded by election '" + owner
                        + "', not by '" + term.election() + "', and tokens of two elections cannot be compared; give"
                        + " each its own resource. After a rename, with --former-name, " + Refusal.REMEDY,
                null);
    }

    /** Also tells the term's candidate, whose log and health then name the resource. */
    WrongElectionException(String resource, String owner, long largestToken, Term term) {
        this(resource, owner, term);
        TermAccess.stateOf(term)
                .refused(new Refusal(resource, term.token(), largestToken, "election " + owner, true, getClass()));
    }
}
