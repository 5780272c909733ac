package io.mandate.election.guard;

import io.mandate.election.Term;
import java.time.Duration;

/**
 * What a resource remembers of its writers. It is kept with the resource and replaced in the same atomic step as the
 * content.
 *
 * @param election that the resource belongs to; empty before the first write
 * @param token the largest that has written; 0 before the first write
 */
public record Fence(String election, long token) {
    /** Of a resource that no term has written to. */
    public static final Fence NONE = new Fence("", 0);

    /**
     * Lets a term pass, or refuses it.
     *
     * @param resource for messages
     * @return the fence to keep with what the term writes
     * @throws WrongElectionException if the resource belongs to another election
     * @throws StaleTokenException if a larger token has written; the term is over then
     * @throws io.mandate.election.TermEndedException if the term is over by its own deadline
     */
    public Fence admit(String resource, Term term) {
        if (!election.isEmpty() && !election.equals(term.election())) {
            throw new WrongElectionException(resource, election, term);
        }
        if (token > term.token()) {
            throw StaleTokenException.of(resource, term, token);
        }
        term.requireValid(Duration.ZERO);
        return new Fence(term.election(), term.token());
    }
}
