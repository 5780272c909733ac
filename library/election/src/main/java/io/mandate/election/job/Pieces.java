package io.mandate.election.job;

/**
 * Commits a long run in pieces. A repetition of the slot skips the pieces that have committed, so a successor goes on
 * where the last leader has stopped. Only the thread of the run may use this object.
 */
@FunctionalInterface
public interface Pieces {
    /** The most pieces of one run. The guard remembers no more. */
    int PIECES_MAX = 100_000;

    /** The longest name of a piece. With the slot, it fits into an operation id. */
    int NAME_CHARS_MAX = 150;

    /**
     * Runs work in a new transaction and commits it, unless a piece with this name has committed in this slot. The
     * transaction is in the database or schema of the tenant that is current at this call. If the piece fails, the run
     * may catch the exception and go on. The run then fails at its end, unless it has repeated the piece.
     *
     * @param name stands for the same work in each attempt, as a customer's id does and a position in a changing list
     *     does not. It has 1 to {@value #NAME_CHARS_MAX} characters, no control character, and no space at its ends
     * @throws IllegalArgumentException if the name is invalid, or this run has used it before
     * @throws IllegalStateException within a piece, and after {@value #PIECES_MAX} pieces
     */
    void once(String name, Runnable work);
}
