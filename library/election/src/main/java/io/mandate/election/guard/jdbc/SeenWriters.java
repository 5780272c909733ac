package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.jdbc.sql.Recent;
import java.util.Objects;

/**
 * A partial substitute, known only to this process and limited in size, for the writer column of a {@link JdbcRow}
 * whose table has none. Two stores can issue the same fencing token, and such a row cannot tell their terms apart. So
 * when a row refuses a write, this class remembers the larger token that it found there. A term that later gets the
 * same token cannot have written the row, and is refused too. Thread-safe.
 */
final class SeenWriters {
    private static final int ENTRIES_MAX = 16_384;

    private record Token(String scope, long token) {}

    /** The writer ids of this process's terms that have tried to update a row, by election and token. */
    private static final Recent<Token, Long> TERMS = new Recent<>(ENTRIES_MAX);

    /**
     * For each row and each token that was found in it, the writer id of the term that has stored the token. The id is
     * {@code WRITER_UNKNOWN} if that term is not in {@link #TERMS}.
     */
    private static final Recent<Token, Long> ROWS = new Recent<>(ENTRIES_MAX);

    private SeenWriters() {}

    /**
     * Notes a term before its update, and returns the writer that is known to have stored the same token in the row, or
     * {@code WRITER_NOT_KEPT} if this process has not found that token there.
     */
    static synchronized long beforeUpdate(String row, Term term) {
        TERMS.put(new Token(term.election(), term.token()), Fence.of(term).writer());
        return Objects.requireNonNullElse(ROWS.get(new Token(row, term.token())), Fence.WRITER_NOT_KEPT);
    }

    /** Notes that the row has refused the term because it holds the given larger token. */
    static synchronized void refused(String row, Term term, long token) {
        Long writer = TERMS.get(new Token(term.election(), token));
        ROWS.computeIfAbsent(new Token(row, token), first -> writer == null ? Fence.WRITER_UNKNOWN : writer);
    }

    /**
     * Forgets the writer of the term's token. Called when the row had a smaller token after all, as after a restore,
     * and now belongs to this term.
     */
    static synchronized void forget(String row, Term term) {
        ROWS.remove(new Token(row, term.token()));
    }
}
