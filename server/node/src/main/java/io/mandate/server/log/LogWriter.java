package io.mandate.server.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes batches, rolls segments and deletes old ones. Used by one thread at a time, which does not hold the lock
 * during disk I/O.
 *
 * <p>Files are deleted in order, so that a gap among them is always damage. An idle group would keep the file with its
 * entries, and all later ones, for ever. Therefore, when there are more files than {@code segmentsMax} and most of
 * their bytes are dead, the live entries of the oldest file are copied to the end, some with each batch, and the file
 * is deleted. As this requires more than half to be dead, no more is copied than is freed (Rosenblum and Ousterhout,
 * "The Design and Implementation of a Log-Structured File System", 1992, §3).
 *
 * <p>Asking the idle group for a snapshot instead would cost more, and tie the log to the state machine.
 */
final class LogWriter {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    /** The bytes copied with one batch: a few milliseconds of disk time, by which the batch is delayed. */
    private static final int COPY_BYTES_PER_BATCH = 1 << 20;

    private final LogDisk disk;
    private final SegmentLogOptions options;
    private final ReentrantLock lock;
    private final GroupIndex[] groups;
    private final Segments segments;
    private final SegmentWriter active;
    private final LogRecord format;
    private final SegmentLayout layout;

    /** The records that were written and not fsynced; they are not in the indexes yet. */
    private final List<UnsyncedRecord> unsynced = new ArrayList<>();

    /** The position of the search for entries to copy. */
    private int copyGroup;

    private long copyIndex;

    private record UnsyncedRecord(RecordType type, int group, long index, long location, LogBatch.Payload payload) {}

    /** Continues after the records that log replay found, or creates the log. */
    LogWriter(LogDisk disk, SegmentLogOptions options, ReentrantLock lock, GroupIndex[] groups, Segments segments)
            throws IOException {
        this.disk = disk;
        this.options = options;
        this.lock = lock;
        this.groups = groups;
        this.segments = segments;
        this.format = new LogRecord(disk.checksum());
        this.layout = SegmentLayout.of(options.groups(), options.segmentBytes());
        if (segments.count() == 0) {
            Segment first = create(1);
            segments.add(first);
            this.active = new SegmentWriter(options, disk.checksum(), first, 0);
            writeHead(first);
        } else {
            Segment newest = segments.all().get(segments.count() - 1);
            this.active = new SegmentWriter(options, disk.checksum(), newest, (int) newest.bytes);
        }
    }

    private Segment create(long sequence) throws IOException {
        Segment segment = new Segment(sequence, disk.create(Segment.name(sequence)));
        segment.layout(layout);
        return segment;
    }

    /**
     * Takes over from log replay, which has made all readable records durable.
     *
     * @param notes the notes to write, from the tail marker of an incomplete last batch; otherwise empty
     */
    void resume(Map<Integer, LogBatch.Payload> notes) throws IOException {
        if (notes.isEmpty()) {
            force(); // with the next one, so that no slot keeps a copy of what recovery has cut off
        } else {
            writeNotes(notes);
        }
        if (!active.segment().layout().equals(layout)) {
            roll();
        }
        // The caller may now acknowledge records that no tail marker has covered yet.
        force();
        deleteDead();
    }

    /**
     * Writes the notes that replay has found in the tail marker. Until all of them are durable, the latest tail marker
     * must keep listing them, because a crash may leave only some written. So they go into the current segment, even if
     * that makes it longer than the others.
     */
    private void writeNotes(Map<Integer, LogBatch.Payload> notes) throws IOException {
        active.tailMarker(Integer.MAX_VALUE, notes);
        sync();
        for (Map.Entry<Integer, LogBatch.Payload> note : notes.entrySet()) {
            putHere(RecordType.NOTE, note.getKey(), 0, note.getValue());
        }
        force(notes);
    }

    /**
     * Writes a tail marker which says that the last batch is complete, so that a later loss of that batch is recognized
     * as damage. Needs no fsync.
     */
    void finish() throws IOException {
        active.tailMarker(active.position(), Map.of());
    }

    /** Returns when the batch is on the disk and in the indexes. */
    void write(LogBatch batch) throws IOException {
        if (active.segment().abandoned) {
            roll();
        }
        for (LogBatch.Item item : batch.items()) {
            put(item.type(), item.group(), item.index(), item.payload());
        }
        force(batch.notesIfLost());
        copyFromOldest();
        deleteDead();
    }

    private void put(RecordType type, int group, long index, LogBatch.Payload payload) throws IOException {
        if (!active.hasRoom(payload.bytes.length)) {
            roll();
        }
        putHere(type, group, index, payload);
    }

    private void putHere(RecordType type, int group, long index, LogBatch.Payload payload) throws IOException {
        long location = active.put(type, group, index, payload.bytes);
        unsynced.add(new UnsyncedRecord(type, group, index, location, payload));
    }

    private void force() throws IOException {
        force(Map.of());
    }

    private void force(Map<Integer, LogBatch.Payload> notesIfLost) throws IOException {
        active.tailMarker(active.position(), notesIfLost);
        sync();
    }

    private void sync() throws IOException {
        active.force();
        lock.lock();
        try {
            segments.setEnd(active.segment(), active.position());
            unsynced.forEach(this::apply);
        } finally {
            lock.unlock();
        }
        unsynced.clear();
    }

    private void apply(UnsyncedRecord record) {
        GroupIndex group = groups[record.group()];
        switch (record.type()) {
            case ENTRY -> {
                group.append(record.location());
                segments.markLive(record.location());
            }
            case COPY -> {
                segments.markDead(group.location(record.index()));
                group.relocate(record.index(), record.location());
                segments.markLive(record.location());
            }
            case TRUNCATE_PREFIX -> group.truncatePrefix(record.index(), segments::markDead);
            case TRUNCATE_SUFFIX -> group.truncateSuffix(record.index(), segments::markDead);
            case RESET -> group.reset(record.index(), segments::markDead);
            case NOTE -> group.note(record.payload().bytes);
            case SEGMENT, GROUP, SEAL, TAIL_MARKER -> throw new AssertionError(record.type());
        }
    }

    /**
     * Ends the segment and starts the next one. The new segment is durable before it is announced by the seal, and
     * announced before it is used, so that a missing segment is detected.
     */
    private void roll() throws IOException {
        force();
        Segment full = active.segment();
        int end = active.position();
        Segment next = create(full.sequence + 1);
        lock.lock();
        try {
            segments.add(next);
        } finally {
            lock.unlock();
        }
        writeHead(next);
        int newPosition = active.position();
        active.switchTo(full, end);
        active.put(RecordType.SEAL, 0, next.sequence, new byte[0]);
        force();
        active.switchTo(next, newPosition);
    }

    /**
     * Writes the head of a segment durably: the state of the groups that results from the segments before it, which can
     * then be deleted.
     */
    private void writeHead(Segment segment) throws IOException {
        List<Integer> used = IntStream.range(0, groups.length)
                .filter(number -> !groups[number].isUnused())
                .boxed()
                .toList();
        active.switchTo(segment, 0);
        active.put(RecordType.SEGMENT, layout.version(), segment.sequence, layout.payload(used.size()));
        active.putSlots();
        for (int number : used) {
            active.put(RecordType.GROUP, number, groups[number].first(), groups[number].headPayload());
        }
        force();
        disk.force();
    }

    private void copyFromOldest() throws IOException {
        if (segments.count() <= options.segmentsMax() || !segments.isMostlyDead() || segments.oldest().abandoned) {
            return;
        }
        Segment oldest = segments.oldest();
        int copied = 0;
        for (; copyGroup < groups.length; copyGroup++, copyIndex = 0) {
            GroupIndex group = groups[copyGroup];
            for (copyIndex = Math.max(copyIndex, group.first()); copyIndex < group.next(); copyIndex++) {
                long location = group.location(copyIndex);
                if (segments.at(location) == oldest) {
                    if (copied >= COPY_BYTES_PER_BATCH) {
                        force();
                        return;
                    }
                    byte[] entry;
                    try {
                        entry = format.read(disk, oldest, location, copyGroup, copyIndex);
                    } catch (DamagedLogException damaged) {
                        force();
                        return; // a LogCheck finds the same damage, and has the segment replaced
                    }
                    put(RecordType.COPY, copyGroup, copyIndex, new LogBatch.Payload(entry));
                    copied += Location.bytes(location);
                }
            }
        }
        force();
        copyGroup = 0;
        copyIndex = 0;
    }

    /** Each deletion is durable before the next one, so that files disappear in order. */
    private void deleteDead() throws IOException {
        while (segments.count() > 1 && segments.oldest().liveBytes == 0) {
            Segment dead = segments.oldest();
            lock.lock();
            try {
                segments.removeOldest();
            } finally {
                lock.unlock();
            }
            dead.file.close();
            disk.delete(dead.name());
            disk.force();
            LOG.debug("log-segment-deleted file={}/{}", disk, dead.name());
        }
    }
}
