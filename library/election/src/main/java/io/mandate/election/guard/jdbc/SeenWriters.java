package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What this process knows about the writers of rows that keep none. If a row has refused a term for a larger token,
 * then no term that begins later has written that token, even if it has the same. So a store that counts up to the
 * token of another store's leader is still refused. Thread-safe.
 */
final class SeenWriters {
    private static final int ENTRIES_MAX = 16_384;

    private record Token(String scope, long token) {}

    /** The terms of this process that have updated rows, by election. */
    private static final Map<Token, Long> TERMS = leastRecentlyUsed();

    /** The writers whose tokens were found in a row, by row. */
    private static final Map<Token, Long> ROWS = leastRecentlyUsed();

    private SeenWriters() {}

    /** Notes a term before its update, and returns who is known to have written its token into the row. */
    static synchronized long beforeUpdate(String row, Term term) {
        TERMS.put(new Token(term.election(), term.token()), Fence.of(term).writer());
        return ROWS.getOrDefault(new Token(row, term.token()), Fence.WRITER_NOT_KEPT);
    }

    /** Notes that a row has a larger token than a term. */
    static synchronized void refused(String row, Term term, long token) {
        ROWS.putIfAbsent(
                new Token(row, token), TERMS.getOrDefault(new Token(term.election(), token), Fence.WRITER_UNKNOWN));
    }

    /** The row had a smaller token after all, as it has after a restore, and is this term's now. */
    static synchronized void forget(String row, Term term) {
        ROWS.remove(new Token(row, term.token()));
    }

    private static Map<Token, Long> leastRecentlyUsed() {
        return new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<Token, Long> eldest) {
                return size() > ENTRIES_MAX;
            }
        };
    }
}
