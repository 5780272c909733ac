package io.mandate.keyspace.index;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Every change since the last compaction, in order: appended at the end, removed from the front. The position of an
 * entry is its number since the store was created, and never changes.
 *
 * <p>One writer, any number of readers. A reader starts at a {@linkplain #positionOf position} and continues with
 * {@link #at}. It recognises an entry that is not published yet by its revision. An entry that was removed meanwhile
 * reads as null, which the reader detects afterwards by the state's cut revision.
 */
public final class History {
    /** Entries in a segment: 16 KiB of references, which are freed together. */
    private static final int SEGMENT_ENTRIES = 4096;

    /**
     * The segments from {@code firstPosition / SEGMENT_ENTRIES} on. Replaced by a new object when the outer array grows
     * or moves.
     */
    private static final class Segments {
        final long firstSegment;
        final @Nullable Version[] @Nullable [] arrays;

        Segments(long firstSegment, @Nullable Version[] @Nullable [] arrays) {
            this.firstSegment = firstSegment;
            this.arrays = arrays;
        }
    }

    private volatile Segments segments = new Segments(0, new Version[0][]);
    private volatile long first;
    private volatile long end;
    private long staged;

    /** Writes an entry after the last one. A search does not find it before {@link #commit}. Writer only. */
    public void stage(Version version) {
        long position = staged++;
        int slot = (int) (position % SEGMENT_ENTRIES);
        if (slot == 0) {
            addSegment(position / SEGMENT_ENTRIES);
        }
        Segments current = segments;
        current.arrays[(int) (position / SEGMENT_ENTRIES - current.firstSegment)][slot] = version;
    }

    /** Removes and returns the last entry, which must be staged. Writer only. */
    public Version unstage() {
        long position = --staged;
        Version version = Objects.requireNonNull(at(position));
        Segments current = segments;
        int slot = (int) (position % SEGMENT_ENTRIES);
        int segment = (int) (position / SEGMENT_ENTRIES - current.firstSegment);
        current.arrays[segment][slot] = null;
        if (slot == 0) {
            current.arrays[segment] = null;
        }
        return version;
    }

    /** Appends the staged entries, which readers accept once their revision is published. Writer only. */
    public void commit() {
        end = staged;
    }

    /** The position after the last entry, including staged entries. Writer only. */
    public long staged() {
        return staged;
    }

    /** The position of the first entry; {@link #end()} if there is none. */
    public long first() {
        return first;
    }

    long end() {
        return end;
    }

    /** The entry at {@code position}; null if it was removed or does not exist yet. */
    @Nullable
    public Version at(long position) {
        Segments current = segments;
        long segment = position / SEGMENT_ENTRIES - current.firstSegment;
        if (segment < 0 || segment >= current.arrays.length) {
            return null;
        }
        Version[] array = current.arrays[(int) segment];
        return array == null ? null : array[(int) (position % SEGMENT_ENTRIES)];
    }

    /** The position of the first entry whose revision is {@code revision} or later. */
    public long positionOf(long revision) {
        long low = first;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            Version version = at(middle);
            // An entry that was removed during the search is older than the requested revision.
            if (version == null || version.modRevision() < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Removes the first entry. Writer only. */
    public void dropFirst() {
        long position = first;
        Segments current = segments;
        int slot = (int) (position % SEGMENT_ENTRIES);
        int segment = (int) (position / SEGMENT_ENTRIES - current.firstSegment);
        current.arrays[segment][slot] = null;
        first = position + 1;
        if (slot == SEGMENT_ENTRIES - 1) {
            segments = new Segments(
                    current.firstSegment + segment + 1,
                    Arrays.copyOfRange(current.arrays, segment + 1, Math.max(segment + 1, current.arrays.length)));
        }
    }

    private void addSegment(long segment) {
        Segments current = segments;
        int index = (int) (segment - current.firstSegment);
        @Nullable Version[][] arrays = current.arrays;
        if (index >= arrays.length) {
            arrays = Arrays.copyOf(arrays, Math.max(4, arrays.length + (arrays.length >> 1)));
        }
        arrays[index] = new Version[SEGMENT_ENTRIES];
        segments = new Segments(current.firstSegment, arrays);
    }
}
