package io.mandate.election.guard.jdbc;

import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermOrigin;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bits of {@code mandate_fence.version}. They hold the {@linkplain Fence#writer writer}, because an application may
 * lack the right to add a column.
 *
 * <pre>
 * 62      set; otherwise only earlier releases have written
 * 48..61  the writer's counter
 * 45..47  0: room for the carry of earlier releases
 * 20..44  the writer's term
 * 19      set while a transaction has marked the row
 *  4..18  a stamp that is not 0, and differs from one write to the next
 *  0..3   0 without a mark; with one, counts the fences within the marked transaction
 * </pre>
 *
 * <p>Earlier releases add 1, or multiples of 2^20, and may clear the bits below. What they leave has no writer, or one
 * that no term has.
 *
 * <p>Every write changes the version. With {@code useAffectedRows}, MySQL does not count a row that stays as it is. H2
 * detects an old snapshot by comparing values, and would hide the operations that were recorded since.
 */
final class FenceVersion {
    /** The bits below the writer are the remainder of a division by this. */
    static final long LOW = 1 << 20;

    static final long MARKED = 1 << 19;

    /** The distance between two stamps. */
    static final long STAMP = 1 << 4;

    private static final long HAS_WRITER = 1L << 62;
    private static final int COUNTER_SHIFT = 48;
    private static final long TERMS = 1L << TermOrigin.TERM_BITS;

    /** Writers of one term are in one process, so that a counter tells their transactions apart. */
    private static final AtomicLong STAMPS = new AtomicLong();

    private FenceVersion() {}

    /** Returns the version of a writer, with 0 in the low bits. */
    static long of(long writer) {
        return HAS_WRITER | ((writer / TERMS) << COUNTER_SHIFT) | (writer % TERMS * LOW);
    }

    /** Returns the low bits for the next write. */
    static long nextStamp() {
        return (1 + STAMPS.getAndIncrement() % (MARKED / STAMP - 1)) * STAMP;
    }

    /** Returns the writer, or {@link Fence#WRITER_UNKNOWN} if an earlier release has visibly written since. */
    static long writerOf(long version) {
        long low = version % LOW;
        long writer = ((version - HAS_WRITER) >> COUNTER_SHIFT) * TERMS + version / LOW % TERMS;
        boolean stamped = low >= MARKED || (low > 0 && low % STAMP == 0);
        return version >= HAS_WRITER && stamped && of(writer) + low == version ? writer : Fence.WRITER_UNKNOWN;
    }
}
