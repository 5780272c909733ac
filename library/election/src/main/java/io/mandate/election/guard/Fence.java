package io.mandate.election.guard;

import io.mandate.election.Term;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.TermState;
import java.time.Duration;

/**
 * The state that a guarded resource keeps about its last writer. A guard stores the fence with the resource, and
 * replaces the fence in the same atomic step as the content.
 *
 * <p>Each new term that {@link #admit} accepts has a larger token than the term before. So once a resource has accepted
 * term B after term A, it never accepts A again, even if the two terms come from different stores.
 *
 * @param election the election that the resource belongs to; empty before the first write
 * @param token the largest fencing token that has written; 0 before the first write
 * @param writer an opaque number below 2^39, which distinguishes the last writing term and its store from others with
 *     the same token. A guard stores the number unchanged. See {@link #WRITER_NOT_KEPT} and {@link #WRITER_UNKNOWN}
 * @apiNote For integrations.
 */
public record Fence(String election, long token, long writer) {
    /** The writer of a resource that has no room to store a writer. Every term with the fence's token is accepted. */
    public static final long WRITER_NOT_KEPT = 0;

    /**
     * The writer of a resource that has room for a writer but has none stored, because an earlier version of its guard
     * wrote the resource. Only larger tokens are accepted.
     */
    public static final long WRITER_UNKNOWN = 1;

    /** The fence of a resource that no term has written to. */
    public static final Fence NONE = new Fence("", 0);

    /**
     * Creates a fence without a writer. Such a fence cannot tell terms of two stores apart if their tokens are equal.
     */
    public Fence(String election, long token) {
        this(election, token, WRITER_NOT_KEPT);
    }

    /** Returns the fence that a resource has after a write by the given term. */
    public static Fence of(Term term) {
        return new Fence(
                term.election(), term.token(), TermAccess.stateOf(term).origin().writer());
    }

    /**
     * Checks whether the term may write to a resource that has this fence, and returns the new fence.
     *
     * <p>A term of another store is accepted if all tokens of that store are larger than the token of this fence, as
     * they are after a {@linkplain io.mandate.election.ElectionMove move}. A term of another election is accepted only
     * after a move from the election of this fence.
     *
     * @param resource the name of the resource, for messages
     * @return the fence to store in the same atomic step as the term's write
     * @throws WrongElectionException if the resource belongs to another election
     * @throws StaleTokenException if the resource was written with a larger token, by another term with the same token,
     *     or by a term of another store; the refused term is ended
     * @throws io.mandate.election.TermEndedException if the term has already ended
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
