package io.mandate.election.guard;

import io.mandate.election.Term;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.TermState;
import java.time.Duration;

/**
 * What a resource remembers of its writers. It is kept with the resource and replaced in the same atomic step as the
 * content.
 *
 * <p>Each term that {@link #admit} lets pass has a larger token than the term before. So once a resource has accepted
 * term B after term A, it never accepts A again, whichever stores the two came from.
 *
 * @param election that the resource belongs to; empty before the first write
 * @param token the largest that has written; 0 before the first write
 * @param writer tells the term that has written, and its store, from others with the same token: a number below 2^39
 *     that a guard keeps as it is. See {@link #WRITER_NOT_KEPT} and {@link #WRITER_UNKNOWN}
 */
public record Fence(String election, long token, long writer) {
    /** The writer of a resource that has no room for one. Every term with the fence's token is let pass. */
    public static final long WRITER_NOT_KEPT = 0;

    /**
     * The writer to use if a resource has room for one and has none, because an earlier version of its guard wrote it.
     * Only larger tokens are let pass.
     */
    public static final long WRITER_UNKNOWN = 1;

    /** Of a resource that no term has written to. */
    public static final Fence NONE = new Fence("", 0);

    /** A fence that keeps no writer, and so takes terms of two stores for the same one if their tokens are equal. */
    public Fence(String election, long token) {
        this(election, token, WRITER_NOT_KEPT);
    }

    /** Returns the fence of a resource after a write of this term. */
    public static Fence of(Term term) {
        return new Fence(
                term.election(), term.token(), TermAccess.stateOf(term).origin().writer());
    }

    /**
     * Lets a term pass, or refuses it. A term of another store passes if all tokens of that store are larger than the
     * fence's, as they are after a {@linkplain io.mandate.election.ElectionMove move}. A term of another election
     * passes only after a move from the fence's election.
     *
     * @param resource for messages
     * @return the fence to keep with what the term writes
     * @throws WrongElectionException if the resource belongs to another election
     * @throws StaleTokenException if a larger token has written, another term with the same token, or a term of another
     *     store; the term is over then
     * @throws io.mandate.election.TermEndedException if the term is over by its own deadline
     */
    public Fence admit(String resource, Term term) {
        TermState state = TermAccess.stateOf(term);
        TermOrigin origin = state.origin();
        boolean owned = !election.isEmpty() && token > 0;
        if (owned && !election.equals(term.election()) && !origin.inherits(election, token)) {
            throw new WrongElectionException(resource, election, token, term);
        }
        if (origin.isForeignTo(writer, token)) {
            throw StaleTokenException.ofOtherStore(resource, term, token);
        }
        if (token > term.token()) {
            throw StaleTokenException.of(resource, term, token);
        }
        boolean bothNamed = writer != WRITER_NOT_KEPT && origin.writer() != WRITER_NOT_KEPT;
        if (token == term.token() && bothNamed && writer != origin.writer()) {
            throw StaleTokenException.ofOtherTerm(resource, term);
        }
        term.requireValid(Duration.ZERO);
        state.admitted(resource);
        if (origin.hasOtherCounterThan(writer) && origin.formerElections().isEmpty()) {
            state.tookFromOtherStore(resource);
        }
        return of(term);
    }
}
