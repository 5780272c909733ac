package io.mandate.server.log;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * The index of one group's entries in a {@link SalvagedLog}: maps each readable entry to its location in the files.
 * Unlike a {@link GroupIndex}, it may have gaps.
 */
final class SalvagedEntries {
    private static final int BLOCK = 1_024;

    /** The locations of the entries, in blocks of consecutive indexes, keyed by each block's first index. */
    private final TreeMap<Long, long[]> blocks = new TreeMap<>();

    private long last;

    /** The last entry that the group is known to have had, readable or not. */
    long last() {
        return last;
    }

    /** The location of an entry; {@link Location#NONE} if it is not readable. */
    long location(long index) {
        long[] block = blocks.get(index & -BLOCK);
        return block == null ? Location.NONE : block[(int) (index % BLOCK)];
    }

    /** The first readable entry from an index on; 0 if there is none. */
    long firstFrom(long index) {
        for (Map.Entry<Long, long[]> block : blocks.tailMap(index & -BLOCK).entrySet()) {
            for (int at = (int) Math.max(0, index - block.getKey()); at < BLOCK; at++) {
                if (block.getValue()[at] != Location.NONE) {
                    return block.getKey() + at;
                }
            }
        }
        return 0;
    }

    void put(long index, long location) {
        blocks.computeIfAbsent(index & -BLOCK, first -> new long[BLOCK])[(int) (index % BLOCK)] = location;
        last = Math.max(last, index);
    }

    /** Records that the group's log ended with this entry at some point, and forgets any later entries. */
    void endWith(long index) {
        if (index < last) {
            blocks.tailMap(index, false).clear();
            long[] block = blocks.get(index & -BLOCK);
            if (block != null) {
                Arrays.fill(block, (int) (index % BLOCK) + 1, BLOCK, Location.NONE);
            }
        }
        last = index;
    }
}
