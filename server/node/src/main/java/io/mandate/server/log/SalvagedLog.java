package io.mandate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads whatever is still intact in a damaged log, for {@code --force-new-cluster}. Where {@link LogReplay} would
 * refuse the log, this class lists the damage and skips it. It changes no file. Used by one thread at a time.
 *
 * <p>A record's checksum covers its position, so the next record after damage is found by trying each aligned offset.
 * Entries that were already dropped after a snapshot are included if they are still in the files, because the snapshot
 * may be damaged too.
 */
public final class SalvagedLog implements AutoCloseable {
    private final LogDisk disk;
    private final LogRecord format;

    /** The readers of the segments, by the low bits of the sequence number that a {@link Location} stores. */
    private final Map<Integer, SegmentReader> segments = new HashMap<>();

    private final List<LogFile> files = new ArrayList<>();
    private final TreeMap<Integer, SalvagedEntries> groups = new TreeMap<>();
    private final Map<Integer, byte[]> notes = new HashMap<>();
    private final List<String> damage = new ArrayList<>();

    private SalvagedLog(LogDisk disk) {
        this.disk = disk;
        this.format = new LogRecord(disk.checksum());
    }

    /**
     * Reads the log in a directory, which may be missing.
     *
     * @throws IOException if a file cannot be opened, or has an unknown format
     */
    public static SalvagedLog read(Path directory) throws IOException {
        LogDisk disk = new DirectoryDisk(directory, SegmentLog.fsyncDurations());
        return read(disk, Files.isDirectory(directory) ? disk.names() : List.of());
    }

    static SalvagedLog read(LogDisk disk, List<String> names) throws IOException {
        SalvagedLog log = new SalvagedLog(disk);
        try {
            log.readAll(Segment.sequences(names));
            return log;
        } catch (IOException | RuntimeException failed) {
            log.close();
            throw failed;
        }
    }

    private void readAll(List<Long> sequences) throws IOException {
        if (sequences.isEmpty()) {
            damage.add(disk + " has no log");
            return;
        }
        long next = sequences.get(0);
        boolean sealed = false;
        for (long sequence : sequences) {
            if (sequence > next) {
                damage.add(
                        file(next) + (sequence > next + 1 ? " to " + Segment.name(sequence - 1) : "") + " is missing");
            }
            LogFile file = new UnreadableAsZeros(disk.open(Segment.name(sequence)));
            files.add(file);
            SegmentReader reader = new SegmentReader(file, sequence, format);
            segments.put(Location.segment(Location.of(sequence, 0, 0)), reader);
            sealed = readSegment(sequence, reader);
            next = sequence + 1;
        }
        if (sealed) {
            damage.add(file(next) + " is missing, and so is any later segment");
        }
    }

    /** Returns whether the segment is sealed. */
    private boolean readSegment(long sequence, SegmentReader reader) throws IOException {
        SegmentLayout layout = reader.layout();
        LogRecord.Header head = reader.at(0);
        if (layout == null && head != null) {
            throw new IOException(file(sequence) + " has format " + head.group() + ": run the release that wrote it");
        }
        TailMarker tailMarker = layout == null ? null : latestTailMarker(sequence, reader, layout);
        int end = layout == null ? 0 : layout.recordsOffset();
        for (int offset = end; offset < reader.size(); ) {
            LogRecord.Header header = reader.at(offset);
            if (header == null || header.type() == RecordType.TAIL_MARKER) {
                offset += Long.BYTES;
                continue;
            }
            if (offset > end) {
                damage.add(file(sequence) + " is unreadable from byte " + end + " to " + offset);
            }
            if (header.type() == RecordType.SEAL) {
                return true;
            }
            apply(header, Location.of(sequence, offset, header.bytes()), reader);
            offset += header.bytes();
            end = offset;
        }
        boolean incomplete = tailMarker != null && tailMarker.isLastBatchIncomplete(end);
        if (tailMarker != null && incomplete) {
            tailMarker.notes().forEach((group, note) -> notes.put(group, note.bytes));
        }
        if (incomplete || layout == null || reader.hasNonZero(end)) {
            damage.add(file(sequence) + " is unreadable from byte " + end + " on");
        }
        return false;
    }

    private @Nullable TailMarker latestTailMarker(long sequence, SegmentReader reader, SegmentLayout layout)
            throws IOException {
        List<TailMarker> readable = new ArrayList<>();
        for (int slot = 0; slot < TailMarker.SLOTS && layout.slotBytes() > 0; slot++) {
            int offset = layout.slotOffset(slot);
            LogRecord.Header header = reader.at(offset);
            TailMarker tailMarker = header == null || header.type() != RecordType.TAIL_MARKER
                    ? null
                    : TailMarker.read(
                            layout,
                            header,
                            ByteBuffer.wrap(reader.payload(offset, header)),
                            SegmentLogOptions.GROUPS_MAX);
            if (tailMarker == null) {
                damage.add(file(sequence) + " has no tail marker at byte " + offset + ", so its end may be missing");
            } else {
                readable.add(tailMarker);
            }
        }
        return readable.isEmpty() ? null : TailMarker.repair(reader, readable);
    }

    private void apply(LogRecord.Header header, long location, SegmentReader reader) {
        SalvagedEntries group = groups.computeIfAbsent(header.group(), first -> new SalvagedEntries());
        long index = header.index();
        switch (header.type()) {
            case ENTRY -> {
                group.endWith(index - 1); // a truncation may have been unreadable
                group.put(index, location);
            }
            case COPY -> group.put(index, location);
            case TRUNCATE_PREFIX -> group.endWith(Math.max(group.last(), index - 1));
            case TRUNCATE_SUFFIX -> group.endWith(Math.min(group.last(), index));
            case RESET -> {
                // The earlier entries do not lead to the later ones: a snapshot has replaced them.
                group.endWith(Math.max(0, index - 2));
                group.endWith(index - 1);
            }
            case NOTE -> notes.put(header.group(), reader.payload(Location.offset(location), header));
            case GROUP -> {
                byte[] state = reader.payload(Location.offset(location), header);
                group.endWith(ByteBuffer.wrap(state).getLong() - 1);
                notes.put(header.group(), Arrays.copyOfRange(state, Long.BYTES, state.length));
            }
            case SEGMENT, SEAL, TAIL_MARKER -> throw new AssertionError(header.type());
        }
    }

    private String file(long sequence) {
        return disk + "/" + Segment.name(sequence);
    }

    /** A description of each unreadable or missing part, with the name of its file. */
    public List<String> damage() {
        return List.copyOf(damage);
    }

    /** One more than the highest group of which there is a record. */
    public int groups() {
        return groups.isEmpty() ? 0 : groups.lastKey() + 1;
    }

    private SalvagedEntries group(int group) {
        return groups.getOrDefault(group, new SalvagedEntries());
    }

    /** The last entry that a group is known to have had, readable or not; 0 if there is none. */
    public long lastIndex(int group) {
        return group(group).last();
    }

    /** The first readable entry of a group from an index on; 0 if there is none. */
    public long firstReadable(int group, long from) {
        return group(group).firstFrom(from);
    }

    /** The last readable note of a group; empty if there is none. */
    public byte[] note(int group) {
        return notes.getOrDefault(group, new byte[0]).clone();
    }

    /** Reads an entry; empty if it is missing or unreadable. */
    public Optional<byte[]> entry(int group, long index) throws IOException {
        long location = group(group).location(index);
        if (location == Location.NONE) {
            return Optional.empty();
        }
        SegmentReader reader = Objects.requireNonNull(segments.get(Location.segment(location)));
        LogRecord.Header header = reader.at(Location.offset(location));
        return Optional.ofNullable(header).map(found -> reader.payload(Location.offset(location), found));
    }

    @Override
    public void close() throws IOException {
        for (LogFile file : files) {
            file.close();
        }
    }
}
