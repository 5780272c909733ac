package io.mandate.election.internal.elections.origin;

import io.mandate.election.internal.TermOrigin;
import java.util.List;
import java.util.Optional;

/**
 * Says how the fencing tokens of one election are computed in this store. A token is the creation version of the
 * candidate's key plus an offset, which a move sets so that tokens keep growing. Each such sequence of tokens is called
 * a counter.
 *
 * @param counter the counter's id; 0 if it could not be read
 * @param since the counter's first token
 * @param offset 0 unless the election was moved here
 * @param movedAway a message for the user, if the election has left and no term may begin here any more
 */
public record Origin(int counter, long since, long offset, List<String> formerElections, Optional<String> movedAway) {
    /** Returns the token of the candidate whose key was created at this version. */
    public long token(long creation) {
        return offset + creation;
    }

    /**
     * Returns the origin of a new term. The random number distinguishes the term from other terms with the same token.
     */
    public TermOrigin ofTerm(long creation, long random) {
        return new TermOrigin(
                creation, TermOrigin.writer(counter, random), Math.min(since, token(creation)), formerElections);
    }
}
