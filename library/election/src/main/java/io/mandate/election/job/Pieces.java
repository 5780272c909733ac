package io.mandate.election.job;

import io.mandate.election.internal.jdbc.runs.RunPieces;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Commits a long run in pieces. A repetition of the slot skips the pieces that have committed, so a successor goes on
 * where the last leader has stopped. Only the thread of the run may use this object; {@link #forEach} runs pieces side
 * by side.
 *
 * <p>If no further piece can succeed, a piece throws an {@link Error}, which a loop that catches the exceptions of
 * single pieces lets pass. That is so once the leader is replaced, the run is interrupted, or a write was refused. It
 * is also so if the run must move to another instance. The slot then goes on there, and the run counts neither as an
 * attempt nor as a failure.
 *
 * @apiNote For applications with jobs.
 */
@FunctionalInterface
public interface Pieces {
    /** The most pieces of one run. It equals the number of pieces that the guard remembers. */
    int PIECES_MAX = RunPieces.PIECES_MAX;

    /** The longest name of a piece. With the slot, it fits into an operation id. */
    int NAME_CHARS_MAX = RunPieces.NAME_CHARS_MAX;

    /** The most pieces that {@link #forEach} runs at once. */
    int PARALLELISM_MAX = RunPieces.PARALLELISM_MAX;

    /**
     * Runs work in a new transaction and commits it, unless a piece with this name has committed in this slot. The
     * transaction is in the database or schema of the tenant that is current at this call. If the piece fails, the run
     * may catch the exception and go on. The run then fails at its end, unless it has repeated the piece.
     *
     * @param name must identify the same work in each attempt. A customer's id does that, and a position in a changing
     *     list does not. It has 1 to {@value #NAME_CHARS_MAX} characters, no control character, and no space at its
     *     ends
     * @throws IllegalArgumentException if the name is invalid, or this run has used it before
     * @throws IllegalStateException within a piece, and after {@value #PIECES_MAX} pieces
     */
    void once(String name, Runnable work);

    /**
     * Runs a piece for each item as {@link #once} does, several at a time, and returns when all have ended. If the
     * piece of an item fails, the others go on. The run then fails at its end, and a retry runs only the missing
     * pieces.
     *
     * <p>The pieces run on threads of their own, which have the run's term and logging context, but no other
     * thread-local. If they would get another tenant from a routing data source or from Hibernate, the pieces run one
     * by one on this thread. They also wait for the job's share of the connection pool.
     *
     * @param name gives an item's name, as in {@link #once}
     * @param parallelism the most pieces at a time, from 1 to {@value #PARALLELISM_MAX}
     * @throws IllegalArgumentException before any piece, if a name is invalid or comes twice
     */
    default <T> void forEach(
            Collection<? extends T> items,
            Function<? super T, String> name,
            int parallelism,
            Consumer<? super T> work) {
        items.forEach(item -> once(name.apply(item), () -> work.accept(item)));
    }

    /**
     * Runs work outside any transaction and then records the piece, unless it is recorded for this slot. Use this for a
     * call that the receiver deduplicates by a key, as with an {@code Idempotency-Key} header.
     *
     * <p>A crash repeats at most the piece that was under way. A leader that is paused may make that one call at any
     * later time, even while its successor makes the same call, and then begins no other piece. If the work throws, the
     * piece has failed as in {@link #once}, and a retry repeats it.
     *
     * @param name as in {@link #once}, and different from the names of all other pieces of the run
     * @param work gets the key: a UUID that depends only on the job's name, the partition, the slot and the piece's
     *     name
     */
    default void atLeastOnce(String name, Consumer<String> work) {
        once(name, () -> work.accept(name));
    }

    /**
     * Records the piece in a fenced transaction and then runs work outside any transaction, unless the piece is
     * recorded for this slot. Use this for an effect that is better lost than duplicated, such as a mail.
     *
     * <p>A crash loses at most the piece that was under way. The next attempt logs {@code piece-may-be-lost} with that
     * piece's name when it reaches the piece, and does not run it. A leader that is paused may do that one piece at any
     * later time, and then begins no other. If the work throws, this method logs the name and throws too. The piece is
     * not repeated, so a run that catches the exception can succeed. Both kinds of loss are
     * {@linkplain io.mandate.election.JobProgress#lost counted}. Work that has certainly had no effect throws a
     * {@link NothingSentException} instead, and is repeated by a retry.
     *
     * @param name as in {@link #once}, and different from the names of all other pieces of the run. The piece counts
     *     twice towards {@link #PIECES_MAX}
     */
    default void atMostOnce(String name, Runnable work) {
        once(name, work);
    }
}
