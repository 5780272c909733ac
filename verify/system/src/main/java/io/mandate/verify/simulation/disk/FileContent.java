package io.mandate.verify.simulation.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/** The content of a file, with what has changed since it was last forced. */
final class FileContent {
    private static final int SECTOR_BYTES = 64;

    /** A write or, if it has no bytes, a truncation. */
    private static final class Change {
        final int position;
        final byte[] written;
        final int sizeBefore;

        /** What was at the position before, up to the end of the file. */
        final byte[] replaced;

        Change(int position, byte[] written, int sizeBefore, byte[] replaced) {
            this.position = position;
            this.written = written;
            this.sizeBefore = sizeBefore;
            this.replaced = replaced;
        }
    }

    private final List<Change> unforced = new ArrayList<>();
    private byte[] bytes = {};
    private int size;

    int size() {
        return size;
    }

    /** Reads what is there from a position on, as much as fits; returns the number of bytes. */
    int read(ByteBuffer into, int position) {
        int count = Math.max(0, Math.min(into.remaining(), size - position));
        into.put(bytes, Math.min(position, size), count);
        return count;
    }

    void write(ByteBuffer from, int position) {
        byte[] written = new byte[from.remaining()];
        from.get(written);
        if (written.length > 0) {
            byte[] replaced = position < size
                    ? Arrays.copyOfRange(bytes, position, Math.min(size, position + written.length))
                    : new byte[0];
            change(new Change(position, written, size, replaced));
        }
    }

    void truncate(int newSize) {
        if (newSize < size) {
            change(new Change(newSize, new byte[0], size, Arrays.copyOfRange(bytes, newSize, size)));
        }
    }

    private void change(Change change) {
        unforced.add(change);
        apply(change, change.written);
    }

    private void apply(Change change, byte[] written) {
        int end = change.position + written.length;
        if (written.length == 0) {
            Arrays.fill(bytes, Math.min(end, size), size, (byte) 0);
            size = Math.min(size, end);
            return;
        }
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
        }
        System.arraycopy(written, 0, bytes, change.position, written.length);
        size = Math.max(size, end);
    }

    private void undo(Change change) {
        Arrays.fill(bytes, Math.min(change.sizeBefore, size), size, (byte) 0);
        size = change.sizeBefore;
        System.arraycopy(change.replaced, 0, bytes, change.position, change.replaced.length);
    }

    void force() {
        unforced.clear();
    }

    /** What was not forced is lost, or is not, or is left in part, in any order. */
    void powerFailed(RandomGenerator random) {
        for (int i = unforced.size() - 1; i >= 0; i--) {
            undo(unforced.get(i));
        }
        int fate = random.nextInt(4);
        for (Change change : unforced) {
            if (fate == 1 || (fate > 1 && random.nextBoolean())) {
                apply(change, fate == 3 ? torn(change.written, random) : change.written);
            }
        }
        unforced.clear();
    }

    /** Of a torn write some sectors are missing. */
    private static byte[] torn(byte[] written, RandomGenerator random) {
        byte[] torn = written.clone();
        for (int sector = 0; sector < torn.length; sector += SECTOR_BYTES) {
            if (random.nextInt(3) == 0) {
                Arrays.fill(torn, sector, Math.min(torn.length, sector + SECTOR_BYTES), (byte) 0);
            }
        }
        return torn;
    }
}
