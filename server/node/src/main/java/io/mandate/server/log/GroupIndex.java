package io.mandate.server.log;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * The in-memory index of one Raft group's entries in the shared log. It maps each entry's index to its {@link Location}
 * in the segment files, in a ring buffer that grows and shrinks. It also holds the group's note, the small record in
 * which Raft keeps its term and vote. Guarded by the log's lock.
 */
final class GroupIndex {
    /**
     * The largest valid entry index. It is far above any real index, and leaves room for arithmetic without overflow.
     */
    static final long INDEX_MAX = 1L << 62;

    /** The largest power of two that an array can have. */
    static final int ENTRIES_MAX = 1 << 30;

    /** The smallest ring; it is not shrunk further. */
    private static final int RING_MIN = 64;

    private long first = 1;
    private long next = 1;
    private long[] ring = new long[RING_MIN];
    private byte[] note = {};

    long first() {
        return first;
    }

    /** The index of the next entry to append. */
    long next() {
        return next;
    }

    boolean holds(long index) {
        return index >= first && index < next;
    }

    long location(long index) {
        return ring[slot(index)];
    }

    byte[] note() {
        return note;
    }

    void note(byte[] next) {
        note = next;
    }

    /** Whether nothing was ever written for this group. */
    boolean isUnused() {
        return next == 1 && note.length == 0;
    }

    /** Encodes the next index and the note, for the group's record at the start of a new segment. */
    byte[] headPayload() {
        return ByteBuffer.allocate(Long.BYTES + note.length)
                .putLong(next)
                .put(note)
                .array();
    }

    private int slot(long index) {
        return (int) (index & (ring.length - 1));
    }

    void append(long location) {
        if (next - first == ring.length) {
            resize(2 * ring.length);
        }
        ring[slot(next)] = location;
        next++;
    }

    /** Updates the location of an entry that was copied. */
    void relocate(long index, long location) {
        ring[slot(index)] = location;
    }

    /** Drops the entries before {@code firstKept}; if that is beyond the last one, it becomes the next index. */
    void truncatePrefix(long firstKept, LongConsumer dropped) {
        if (firstKept >= next) {
            reset(firstKept, dropped);
            return;
        }
        for (; first < firstKept; first++) {
            dropped.accept(location(first));
        }
        shrink();
    }

    /** Drops the entries after {@code lastKept}. */
    void truncateSuffix(long lastKept, LongConsumer dropped) {
        for (; next > Math.max(first, lastKept + 1); next--) {
            dropped.accept(location(next - 1));
        }
        if (lastKept + 1 < next) {
            next = lastKept + 1;
            first = next;
        }
        shrink();
    }

    void reset(long nextIndex, LongConsumer dropped) {
        for (; first < next; first++) {
            dropped.accept(location(first));
        }
        first = nextIndex;
        next = nextIndex;
        shrink();
    }

    /**
     * Sets the range of indexes that the oldest remaining segment records at its start. The entries' locations stay
     * unknown until the replay finds their copies.
     */
    void restore(long firstIndex, long nextIndex) {
        first = firstIndex;
        next = firstIndex;
        while (next < nextIndex) {
            append(Location.NONE);
        }
    }

    private void shrink() {
        int size = (int) (next - first);
        if (ring.length > RING_MIN && size < ring.length / 8) {
            resize(Math.max(RING_MIN, Integer.highestOneBit(Math.max(1, size)) * 4));
        }
    }

    private void resize(int length) {
        long[] old = ring;
        long[] resized = new long[length];
        Arrays.fill(resized, Location.NONE);
        for (long index = first; index < next; index++) {
            resized[(int) (index & (length - 1))] = old[(int) (index & (old.length - 1))];
        }
        ring = resized;
    }
}
