package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.util.HexFormat;

/**
 * An extra row of the fence table on MySQL and MariaDB, which records the term and connection that have locked a
 * resource's fence row. A new leader reads it to find the session of a frozen former leader.
 *
 * <p>Its name begins with a space, which no resource name does, so it sorts, and is locked, before the fence row. One
 * statement locks both rows and fills in the holder row, even if the term is then refused, because InnoDB keeps the
 * lock in that case too.
 *
 * <pre>
 * version:   48..61 the term's counter   16..47 the connection   0..15 counts writes
 * </pre>
 */
public record HolderRow(String election, long token, long version) {
    private static final long CONNECTIONS = 1L << 32;
    private static final long WRITES = 1 << 16;
    private static final int COUNTER_SHIFT = 48;

    public static String name(String resource) {
        return " holder " + HexFormat.of().formatHex(Eviction.hash(resource), 0, 16);
    }

    /** An SQL expression for the version that replaces {@code before} when this connection locks the row. */
    public static Sql versionAfter(String before, Term term) {
        return Sql.of(
                "? + MOD(CONNECTION_ID(), " + CONNECTIONS + ") * " + WRITES + " + MOD(" + before + " + 1, " + WRITES
                        + ")",
                Eviction.counterOf(term) << COUNTER_SHIFT);
    }

    public Fence fence() {
        return new Fence(election, token, (version >> COUNTER_SHIFT) << TermOrigin.TERM_BITS);
    }

    public long session() {
        return version / WRITES % CONNECTIONS;
    }
}
