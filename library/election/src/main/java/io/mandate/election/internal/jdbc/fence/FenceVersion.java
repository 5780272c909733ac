package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Encodes and decodes the column {@code mandate_fence.version}. It packs the {@linkplain Fence#writer id of the writing
 * term}, a stamp that changes with each write, and the {@link Mark} of an open transaction into one number, because an
 * application may lack the right to add columns. No other class knows the bit layout:
 *
 * <pre>
 * 62      set; otherwise only releases up to 0.0.3 have written
 * 48..61  the writer's counter
 * 45..47  0; they take the overflow when such a release increments the version
 * 20..44  the writer's term
 * 19      isMarked
 *  4..18  stamp
 *  0..3   depth
 * </pre>
 *
 * <p>Releases up to 0.0.3 add 1, or multiples of 2^20, and may clear the bits below. A value that they have written
 * decodes to no writer, or to a writer that belongs to no term.
 *
 * <p>Every write must change the version, for two reasons. With {@code useAffectedRows}, MySQL does not count a row
 * that stays as it is. And H2 detects an old snapshot by comparing the row's values, so with an unchanged row a
 * transaction would miss the operations that were recorded since its snapshot.
 *
 * @param isMarked whether a transaction has {@linkplain Mark marked} the row
 * @param stamp not 0, and differs from one write to the next
 * @param depth 0 without a mark; with one, counts the fences within the marked transaction
 */
public record FenceVersion(long writer, boolean isMarked, long stamp, long depth) {
    private static final long HAS_WRITER = 1L << 62;
    private static final int COUNTER_SHIFT = 48;
    private static final long TERMS = 1L << TermOrigin.TERM_BITS;

    /** The version modulo this number gives the bits below the writer: the mark flag, the stamp and the depth. */
    private static final long LOW = 1 << 20;

    private static final long MARKED = 1 << 19;
    private static final long DEPTHS = 1 << 4;

    /**
     * The source of stamps. All writers of a term are in one process, so a process-wide counter tells their
     * transactions apart.
     */
    private static final AtomicLong STAMPS = new AtomicLong();

    /** Returns a version with the next stamp. */
    public static FenceVersion next(long writer, boolean isMarked) {
        return new FenceVersion(writer, isMarked, 1 + STAMPS.getAndIncrement() % (MARKED / DEPTHS - 1), 0);
    }

    public static long stampsIssued() {
        return STAMPS.get();
    }

    /** Whether a stamp can have been issued twice since {@link #stampsIssued} had this value. */
    public static boolean mayHaveRepeatedSince(long issued) {
        return STAMPS.get() - issued >= MARKED / DEPTHS - 1;
    }

    /**
     * Reads the column. The writer is {@link Fence#WRITER_UNKNOWN} if the bits show that 0.0.3 or earlier wrote last.
     */
    public static FenceVersion of(long bits) {
        long writer = ((bits - HAS_WRITER) >> COUNTER_SHIFT) * TERMS + bits / LOW % TERMS;
        FenceVersion read = new FenceVersion(writer, bits % LOW >= MARKED, bits % MARKED / DEPTHS, bits % DEPTHS);
        boolean isStamped = read.isMarked || (read.stamp > 0 && read.depth == 0);
        return bits >= HAS_WRITER && isStamped && read.bits() == bits
                ? read
                : new FenceVersion(Fence.WRITER_UNKNOWN, false, 0, 0);
    }

    public long bits() {
        return base() + (isMarked ? MARKED : 0) + stamp * DEPTHS + depth;
    }

    /** Returns this marked version with its depth incremented, for a transaction that passes the fence once more. */
    FenceVersion deeper() {
        return new FenceVersion(writer, isMarked, stamp, (depth + 1) % DEPTHS);
    }

    /** Returns an unmarked version with the same writer and the stamp that follows this version's stamp. */
    public FenceVersion following() {
        return new FenceVersion(writer, false, 1 + stamp % (MARKED / DEPTHS - 1), 0);
    }

    /** An SQL expression for the stamp of the row's version. */
    public static String stampOfRow() {
        return "FLOOR(MOD(version, " + MARKED + ") / " + DEPTHS + ")";
    }

    /**
     * An SQL expression for this version or, if the row's current version is marked, for {@link #deeper} of the current
     * version.
     */
    Sql orDeeper(Dialect dialect) {
        return Sql.of("CASE WHEN version >= ? THEN version - " + dialect.remainder("version", DEPTHS), base() + MARKED)
                .plus(" + " + dialect.remainder("(version + 1)", DEPTHS) + " ELSE ? END", bits());
    }

    /** An SQL condition: {@link #of} would find this writer in the row. */
    public Sql hasSameWriter(Dialect dialect, boolean mayBeMarked) {
        return Sql.of("version > ? AND version < ?", base(), base() + (mayBeMarked ? LOW : MARKED))
                .plus(" AND (" + dialect.remainder("version", DEPTHS) + " = 0 OR version >= ?)", base() + MARKED);
    }

    /** An SQL condition: the row has this version, at any depth. */
    Sql isAtAnyDepth() {
        return Sql.of("version BETWEEN ? AND ?", bits() - depth, bits() - depth + DEPTHS - 1);
    }

    private long base() {
        return HAS_WRITER | ((writer / TERMS) << COUNTER_SHIFT) | (writer % TERMS * LOW);
    }
}
