package io.mandate.server.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Changes of a log that are written together, with one fsync. After a crash the log has all of them, none, or the first
 * ones. For one thread at a time.
 */
public final class LogBatch {
    private static final byte[] NO_PAYLOAD = {};

    /** A record to write. */
    record Item(RecordType type, int group, long index, Payload payload) {}

    /** Bytes that must not be changed until the batch is written. */
    static final class Payload {
        final byte[] bytes;

        Payload(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    private final List<Item> items = new ArrayList<>();
    private final Map<Integer, Payload> notesIfLost = new TreeMap<>();

    Map<Integer, Payload> notesIfLost() {
        return notesIfLost;
    }

    List<Item> items() {
        return items;
    }

    public boolean isEmpty() {
        return items.isEmpty();
    }

    private LogBatch add(RecordType type, int group, long index, byte[] payload) {
        items.add(new Item(type, group, index, new Payload(payload)));
        return this;
    }

    /**
     * Appends entries.
     *
     * @param firstIndex the index of the first entry: one more than the group's last
     * @param entries of at most {@link SegmentLogOptions#entryBytesMax} bytes each; must not be changed until they are
     *     written
     */
    public LogBatch append(int group, long firstIndex, List<byte[]> entries) {
        for (int i = 0; i < entries.size(); i++) {
            add(RecordType.ENTRY, group, firstIndex + i, entries.get(i));
        }
        return this;
    }

    /**
     * Drops the entries before {@code firstKept}. If that is beyond the last one, the group becomes empty and continues
     * with that index.
     */
    public LogBatch truncatePrefix(int group, long firstKept) {
        return add(RecordType.TRUNCATE_PREFIX, group, firstKept, NO_PAYLOAD);
    }

    /** Drops the entries after {@code lastKept}. */
    public LogBatch truncateSuffix(int group, long lastKept) {
        return add(RecordType.TRUNCATE_SUFFIX, group, lastKept, NO_PAYLOAD);
    }

    /** Drops all entries of a group, which continues with {@code nextIndex}. */
    public LogBatch reset(int group, long nextIndex) {
        return add(RecordType.RESET, group, nextIndex, NO_PAYLOAD);
    }

    /** Replaces a group's note, of at most {@link SegmentLog#NOTE_BYTES_MAX} bytes, which the log keeps for ever. */
    public LogBatch note(int group, byte[] note) {
        return add(RecordType.NOTE, group, 0, note);
    }

    /**
     * Sets the note that a group gets if the next start finds this batch incomplete at the end of the log. The power
     * may have failed during the write, or the disk may have damaged the batch after it was acknowledged; the two
     * cannot be told apart. The note is stored in the {@link TailMarker}, so it survives the batch.
     */
    public LogBatch noteIfLost(int group, byte[] note) {
        notesIfLost.put(group, new Payload(note));
        return this;
    }
}
