package io.mandate.election.guard;

import io.mandate.election.Term;
import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;

/**
 * Thrown if a guard refuses a write because the resource belongs to another election. Nothing was written.
 *
 * @apiNote For applications.
 */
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
                        + "', not by '" + term.election() + "', and tokens of two elections cannot be compared; "
                        + remedy(owner, term),
                null);
    }

    /**
     * Creates the exception and reports the refusal to the term's candidate, whose log and health status then name the
     * resource.
     */
    WrongElectionException(String resource, String owner, long largestToken, Term term) {
        this(resource, owner, term);
        TermAccess.stateOf(term)
                .refused(new Refusal(
                        resource,
                        term.token(),
                        largestToken,
                        "election " + owner,
                        true,
                        getClass(),
                        remedy(owner, term)));
    }

    /**
     * Returns the advice for the message. It suggests a move only for an unused election, because a move to another
     * name closes the former election, and so stops all other work in that election.
     */
    private static String remedy(String owner, Term term) {
        if (PartitionName.of(term.election()).count() > 1) {
            return "each partition of a job has its own election, so add JobPartition.name() to the resource, or write"
                    + " it under a lock, whose term the guard then gets";
        } else if (TermOrigin.isWithin(owner, term.election()) || TermOrigin.isWithin(term.election(), owner)) {
            return "give each election its own resource, or after a change of spreading, " + Refusal.REMEDY;
        }
        return "do this work in that election, or give it its own resource; for an"
                + " exactly-once job, change the job's name."
                + " Only if nothing uses that election any more, as after a rename, use 'mandate move --former-name'"
                + " or mandate.move.former-election";
    }
}
