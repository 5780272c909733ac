package io.mandate.election.internal.origin;

import io.mandate.election.internal.TermOrigin;
import java.util.List;
import java.util.Optional;

/**
 * The counter that issues the tokens of one election.
 *
 * @param counter its id; 0 if it could not be read
 * @param since its first token
 * @param offset what a token has more than the creation of its key; 0 unless the election was moved here
 * @param movedAway says where the election is now, if no term may begin here any more
 */
public record Origin(int counter, long since, long offset, List<String> formerElections, Optional<String> movedAway) {
    /** Returns the token of the candidate whose key was created at this version. */
    public long token(long creation) {
        return offset + creation;
    }

    /** Returns the origin of a new term, which the random number tells from others with its token. */
    public TermOrigin ofTerm(long creation, long random) {
        return new TermOrigin(
                creation, TermOrigin.writer(counter, random), Math.min(since, token(creation)), formerElections);
    }
}
