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

    /** A bit that is read other than it was written. */
    private static final class Flip {
        final int position;
        final int mask;
        Runnable whenRead;

        Flip(int position, int mask, Runnable whenRead) {
            this.position = position;
            this.mask = mask;
            this.whenRead = whenRead;
        }
    }

    private final List<Change> unforced = new ArrayList<>();
    private final List<Flip> flips = new ArrayList<>();
    private byte[] bytes = {};
    private int size;

    int size() {
        return size;
    }

    /**
     * Reads what is there from a position on, as much as fits; returns the number of bytes.
     *
     * @param asWritten whether flipped bits are read as they were
     */
    int read(ByteBuffer into, int position, boolean asWritten) {
        int start = into.position();
        int count = Math.clamp(size - position, 0, into.remaining());
        into.put(bytes, Math.min(position, size), count);
        for (Flip flip : flips) {
            if (!asWritten && flip.position >= position && flip.position < position + count) {
                int at = start + flip.position - position;
                into.put(at, (byte) (into.get(at) ^ flip.mask));
                flip.whenRead.run();
                flip.whenRead = () -> {};
            }
        }
        return count;
    }

    int usedBytes() {
        int used = size;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }

    void flip(int position, int bit, Runnable whenRead) {
        flips.add(new Flip(position, 1 << bit, whenRead));
    }

    boolean hasFlippedBits() {
        return !flips.isEmpty();
    }

    /** The loss is durable, and so is the rest of the file. */
    void loseTail(int position, boolean zeroed) {
        int sizeBefore = size;
        truncate(position);
        size = zeroed ? sizeBefore : size;
        force();
    }

    /** A durable copy of what was written. */
    FileContent copy() {
        FileContent copy = new FileContent();
        copy.bytes = Arrays.copyOf(bytes, size);
        copy.size = size;
        return copy;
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
        if (!flips.isEmpty()) {
            flips.removeIf(flip -> flip.position >= change.position && (written.length == 0 || flip.position < end));
        }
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
