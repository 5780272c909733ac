package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The newest entries of the log, in memory. Their indexes are consecutive. */
final class RecentEntries {
    private static final int CAPACITY_FIRST = 64;

    /** The entry with index i is at position i modulo the length, which is a power of two. */
    private @Nullable Entry[] entries = new Entry[CAPACITY_FIRST];

    /** For the entry in the same slot, the total bytes of all entries before it, counted from an arbitrary origin. */
    private long[] bytesBefore = new long[CAPACITY_FIRST];

    private long first;
    private long next;
    private long bytesBeforeNext;

    RecentEntries(long next) {
        reset(next);
    }

    /** Drops all entries, and continues with index {@code next}. */
    void reset(long next) {
        Arrays.fill(entries, null);
        this.first = next;
        this.next = next;
    }

    /** The index of the first entry; the next entry's index if there is none. */
    long first() {
        return first;
    }

    /** Adds an entry, whose index must be the next. */
    void add(Entry entry) {
        check(entry.index() == next, "entry %d is kept in the place of entry %d", entry.index(), next);
        if (next - first == entries.length) {
            grow();
        }
        int slot = slot(next);
        entries[slot] = entry;
        bytesBefore[slot] = bytesBeforeNext;
        bytesBeforeNext += entry.bytes();
        next++;
    }

    private void grow() {
        @Nullable Entry[] oldEntries = entries;
        long[] oldBytes = bytesBefore;
        entries = new Entry[2 * oldEntries.length];
        bytesBefore = new long[entries.length];
        for (long index = first; index < next; index++) {
            int old = (int) (index & (oldEntries.length - 1));
            entries[slot(index)] = oldEntries[old];
            bytesBefore[slot(index)] = oldBytes[old];
        }
    }

    private int slot(long index) {
        return (int) (index & (entries.length - 1));
    }

    Entry get(long index) {
        Entry entry = index < first || index >= next ? null : entries[slot(index)];
        if (entry == null) {
            throw new AssertionError(
                    "entry " + index + " is not among those in memory, " + first + " to " + (next - 1));
        }
        return entry;
    }

    /** Drops the entries from {@code index} on. */
    void truncateFrom(long index) {
        while (next > Math.max(index, first)) {
            next--;
            bytesBeforeNext = bytesBefore[slot(next)];
            entries[slot(next)] = null;
        }
        if (index < first) {
            first = index;
            next = index;
        }
    }

    /** Drops the oldest entries until at most {@code bytesMax} remain, but none from {@code keptFrom} on. */
    void evict(long bytesMax, long keptFrom) {
        while (first < Math.min(next, keptFrom) && bytes(first, next) > bytesMax) {
            dropFirst();
        }
    }

    /** Drops the entries before {@code index}. */
    void dropBefore(long index) {
        while (first < Math.min(next, index)) {
            dropFirst();
        }
    }

    private void dropFirst() {
        entries[slot(first)] = null;
        first++;
    }

    /** The bytes of the entries from {@code from} to before {@code to}, as far as they are in memory. */
    long bytes(long from, long to) {
        return to <= Math.max(from, first) ? 0 : bytesBefore(to) - bytesBefore(Math.max(from, first));
    }

    private long bytesBefore(long index) {
        check(index <= next, "the bytes before entry %d are asked for, but the next one is %d", index, next);
        return index == next ? bytesBeforeNext : bytesBefore[slot(index)];
    }

    /** The entries from {@code from} to before {@code to}, up to {@code bytesMax} but at least one. */
    List<Entry> range(long from, long to, long bytesMax) {
        long end = from;
        while (end < to && (end == from || bytes(from, end + 1) <= bytesMax)) {
            end++;
        }
        Entry[] range = new Entry[(int) (end - from)];
        for (int i = 0; i < range.length; i++) {
            range[i] = get(from + i);
        }
        return List.of(range);
    }
}
