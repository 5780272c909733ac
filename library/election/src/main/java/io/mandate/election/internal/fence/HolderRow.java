package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.sql.Sql;
import java.util.HexFormat;

/**
 * A second row of a resource on MySQL and MariaDB, which says who holds the fence. Its name begins with a space, as
 * that of no resource does, so it is locked before the fence's row. The statement that locks both writes the term and
 * the id of its connection into this row, also if the fence refuses the term: InnoDB keeps that lock too.
 *
 * <pre>
 * version:   48..61 the term's counter   16..47 the connection   0..15 counts writes
 * </pre>
 */
record HolderRow(String election, long token, long version) {
    private static final long CONNECTIONS = 1L << 32;
    private static final long WRITES = 1 << 16;
    private static final int COUNTER_SHIFT = 48;

    static String name(String resource) {
        return " holder " + HexFormat.of().formatHex(Eviction.hash(resource), 0, 16);
    }

    /** An SQL expression for the version that follows another one, when this connection locks the row. */
    static Sql versionAfter(String before, Term term) {
        return Sql.of(
                "? + MOD(CONNECTION_ID(), " + CONNECTIONS + ") * " + WRITES + " + MOD(" + before + " + 1, " + WRITES
                        + ")",
                Eviction.counterOf(term) << COUNTER_SHIFT);
    }

    Fence fence() {
        return new Fence(election, token, (version >> COUNTER_SHIFT) << TermOrigin.TERM_BITS);
    }

    long session() {
        return version / WRITES % CONNECTIONS;
    }
}
