package io.mandate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens an existing log when a node starts: reads the segments in order, and rebuilds each group's {@link GroupIndex}.
 *
 * <p>A power failure can leave an unfinished last batch or a half-created segment, which are removed, or a destroyed
 * sector, which is restored from its copy in a {@link TailMarker}. No file changes until all have been checked.
 *
 * <p>The log is refused as damaged if a segment is missing, if a record contradicts the earlier ones, or if a record is
 * unreadable although a later record or a tail marker proves that it was fsynced. Damage to the very last batch cannot
 * be told from an unfinished write (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST
 * 2018). That batch is cut off too. For this case, the tail marker holds a replacement for each affected group's note,
 * in which Raft keeps its term and vote. The replacement tells Raft that the log is possibly truncated.
 *
 * <p>The last segment and the seal before it get an fsync, because after {@code kill -9} they may have been read from
 * the page cache only.
 */
final class LogReplay {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);

    private final LogDisk disk;
    private final boolean create;
    private final LogRecord format;
    private final GroupIndex[] groups;
    private final Segments segments;

    /** All segments that were opened, including those that are not in {@link #segments}. */
    private final List<Segment> opened = new ArrayList<>();

    /** The latest tail marker of the segment that was replayed last; null if its format has none. */
    private @Nullable TailMarker tailMarker;

    /** The readers that have replaced a damaged sector with its copy from a tail marker. */
    private final Map<Segment, SegmentReader> repaired = new LinkedHashMap<>();

    private Map<Integer, LogBatch.Payload> notes = Map.of();
    private boolean tornWrite;

    LogReplay(LogDisk disk, boolean create, GroupIndex[] groups, Segments segments) {
        this.disk = disk;
        this.create = create;
        this.format = new LogRecord(disk.checksum());
        this.groups = groups;
        this.segments = segments;
    }

    /**
     * Replays the log. If there is none and it may be created, there are no segments afterwards. If this throws, all
     * files are closed.
     *
     * @return the replacement notes by group, which the caller must write to the log; empty if the last batch is whole
     */
    Map<Integer, LogBatch.Payload> run() throws IOException {
        try {
            replayAll();
            return notes;
        } catch (IOException | RuntimeException failed) {
            for (Segment segment : opened) {
                segment.file.close();
            }
            throw failed;
        }
    }

    boolean foundTornWrite() {
        return tornWrite;
    }

    private Segment open(long sequence) throws IOException {
        Segment segment = new Segment(sequence, disk.open(Segment.name(sequence)));
        opened.add(segment);
        return segment;
    }

    private void replayAll() throws IOException {
        List<Long> sequences = Segment.sequences(disk.names());
        for (int i = 0; i < sequences.size(); i++) {
            long sequence = sequences.get(i);
            if (sequence != sequences.get(0) + i) {
                throw missing(sequences.get(0) + i);
            }
            Segment segment = open(sequence);
            SegmentReader reader = new SegmentReader(segment.file, sequence, format);
            if (create && sequences.size() == 1 && isUnfinishedFirstSegment(segment, reader)) {
                discard(segment);
                break;
            }
            segments.add(segment);
            boolean sealed = replay(segment, reader);
            boolean last = i == sequences.size() - 1;
            if (sealed && last) {
                throw missing(sequence + 1);
            }
            if (!sealed) {
                Segment unused = last ? null : requireUnused(segment, sequences.subList(i + 1, sequences.size()));
                requireNoLoss(segment, reader);
                requireAllEntries();
                if (unused != null) {
                    discard(unused);
                }
                restoreSectors();
                truncateTail(segment, reader);
                break;
            }
        }
    }

    private DamagedLogException missing(long sequence) {
        return new DamagedLogException("the log is damaged: " + disk + "/" + Segment.name(sequence)
                + " is missing: a later segment exists or the one before announces it");
    }

    /**
     * Whether this is the log's first segment, and its creation was interrupted. Its head is fsynced before any other
     * record is written, so a record of a later batch would prove that the creation had finished.
     */
    private static boolean isUnfinishedFirstSegment(Segment segment, SegmentReader reader) throws IOException {
        return segment.sequence == 1 && !reader.wasFsynced(0);
    }

    private void discard(Segment segment) throws IOException {
        segment.file.close();
        disk.delete(segment.name());
        disk.force();
        LOG.info("log-segment-discarded file={}/{} reason=\"its creation was not finished\"", disk, segment.name());
    }

    /**
     * Checks that only one segment follows an unsealed one, and that it was never used; returns it. A crash can leave
     * such a segment, because each is created before its predecessor is sealed, and used only after that.
     */
    private Segment requireUnused(Segment unsealed, List<Long> later) throws IOException {
        Segment unused = open(later.get(0));
        SegmentReader reader = new SegmentReader(unused.file, unused.sequence, format);
        if (later.size() > 1 || (reader.at(0) != null && reader.wasFsynced(0))) {
            throw damaged(unsealed, (int) unsealed.bytes, "more records: the next segment is in use");
        }
        if (reader.wasFsynced(0)) {
            throw damaged(unused, 0, "the record that begins a segment");
        }
        return unused;
    }

    /**
     * Replays a segment; returns whether it is sealed. Its {@code bytes} are set to the end of the readable records.
     */
    private boolean replay(Segment segment, SegmentReader reader) throws IOException {
        LogRecord.Header head = reader.at(0);
        SegmentLayout layout = reader.layout();
        if (head == null || layout == null) {
            throw damaged(
                    segment,
                    0,
                    "the record that begins segment " + segment.sequence + " in format " + SegmentLayout.VERSION);
        }
        segment.layout(layout);
        int groupCount = ByteBuffer.wrap(reader.payload(0, head)).getInt();
        tailMarker = layout.slotBytes() == 0 ? null : latestTailMarker(segment, reader);
        int offset = layout.recordsOffset();
        require(reader.size() >= offset, segment, reader.size(), "the rest of the slots for tail markers");
        for (; groupCount > 0; groupCount--) {
            LogRecord.Header state = reader.at(offset);
            if (state == null || state.type() != RecordType.GROUP) {
                throw damaged(segment, offset, "the state of " + groupCount + " more groups");
            }
            restore(segment, offset, state, ByteBuffer.wrap(reader.payload(offset, state)));
            offset += state.bytes();
        }
        LogRecord.Header header = reader.at(offset);
        while (header != null && header.type() != RecordType.SEAL) {
            replay(segment, reader, offset, header);
            offset += header.bytes();
            header = reader.at(offset);
        }
        segments.setEnd(segment, offset);
        return header != null;
    }

    /** Reads both slots, and returns the newer tail marker. If one slot is unreadable, it is the next to be written. */
    private TailMarker latestTailMarker(Segment segment, SegmentReader reader) throws IOException {
        SegmentLayout layout = segment.layout();
        List<TailMarker> readable = new ArrayList<>();
        for (int slot = 0; slot < TailMarker.SLOTS; slot++) {
            int offset = layout.slotOffset(slot);
            LogRecord.Header header = reader.at(offset);
            if (header == null || header.type() != RecordType.TAIL_MARKER) {
                tornWrite = true;
                LOG.warn("log-witness-unreadable file={}/{} offset={}", disk, segment.name(), offset);
                continue;
            }
            TailMarker read =
                    TailMarker.read(layout, header, ByteBuffer.wrap(reader.payload(offset, header)), groups.length);
            if (read == null) {
                throw damaged(segment, offset, "a tail marker of groups 0 to " + (groups.length - 1));
            }
            readable.add(read);
        }
        if (readable.isEmpty()) {
            throw damaged(segment, layout.slotOffset(0), "a tail marker in one of its two slots");
        }
        TailMarker latest = TailMarker.repair(reader, readable);
        if (reader.isRepaired()) {
            repaired.put(segment, reader);
        }
        segment.nextSerial = latest.serial() + 1;
        return latest;
    }

    /**
     * Applies the state of a group that results from the segments before this one: restored from the first segment,
     * verified in the others.
     */
    private void restore(Segment segment, int offset, LogRecord.Header state, ByteBuffer payload) {
        GroupIndex group = group(segment, offset, state.group());
        long next = payload.remaining() < Long.BYTES ? 0 : payload.getLong();
        require(
                isIndex(state.index(), 1)
                        && next >= state.index()
                        && next - state.index() <= GroupIndex.ENTRIES_MAX
                        && payload.remaining() <= SegmentLog.NOTE_BYTES_MAX,
                segment,
                offset,
                "the first index, the next index and the note of a group");
        if (segment == segments.oldest()) {
            group.restore(state.index(), next);
            byte[] note = new byte[payload.remaining()];
            payload.get(note);
            group.note(note);
        } else if (group.first() != state.index() || group.next() != next) {
            throw damaged(
                    segment,
                    offset,
                    "that the segments before it leave group " + state.group() + " with entries " + state.index()
                            + " to " + (next - 1) + ", and not with " + group.first() + " to " + (group.next() - 1));
        }
    }

    private GroupIndex group(Segment segment, int offset, int group) {
        if (group < 0 || group >= groups.length) {
            throw damaged(segment, offset, "a group from 0 to " + (groups.length - 1) + ", not " + group);
        }
        return groups[group];
    }

    private void replay(Segment segment, SegmentReader reader, int offset, LogRecord.Header header) throws IOException {
        GroupIndex group = group(segment, offset, header.group());
        long index = header.index();
        require(isIndex(index, header.type() == RecordType.RESET ? 1 : 0), segment, offset, "an index of the log");
        long location = Location.of(segment.sequence, offset, header.bytes());
        switch (header.type()) {
            case ENTRY -> {
                if (index != group.next()) {
                    throw damaged(
                            segment,
                            offset,
                            "entry " + group.next() + " of group " + header.group() + ", not " + index);
                }
                group.append(location);
                segments.markLive(location);
            }
            case COPY -> {
                if (!group.holds(index)) {
                    throw damaged(
                            segment,
                            offset,
                            "a copy of an entry that group " + header.group() + " has, not of " + index);
                }
                segments.markDead(group.location(index));
                group.relocate(index, location);
                segments.markLive(location);
            }
            case TRUNCATE_PREFIX -> group.truncatePrefix(index, segments::markDead);
            case TRUNCATE_SUFFIX -> group.truncateSuffix(index, segments::markDead);
            case RESET -> group.reset(index, segments::markDead);
            case NOTE -> {
                require(header.payloadBytes() <= SegmentLog.NOTE_BYTES_MAX, segment, offset, "a shorter note");
                group.note(reader.payload(offset, header));
            }
            case SEGMENT, GROUP, SEAL, TAIL_MARKER ->
                throw damaged(segment, offset, "anything but " + header.type() + " here");
        }
    }

    private void requireNoLoss(Segment segment, SegmentReader reader) throws IOException {
        int end = (int) segment.bytes;
        if (reader.wasFsynced(end)) {
            throw damaged(segment, end, "a record: a later write follows");
        }
        if (tailMarker != null && tailMarker.provesLoss(end)) {
            throw damaged(segment, end, "records up to byte " + tailMarker.start() + ", which were on the disk");
        }
    }

    private void restoreSectors() throws IOException {
        for (Map.Entry<Segment, SegmentReader> damaged : repaired.entrySet()) {
            Segment segment = damaged.getKey();
            damaged.getValue().writeRepaired();
            segment.file.force();
            tornWrite = true;
            LOG.warn("log-sector-restored file={}/{}", disk, segment.name());
        }
    }

    /**
     * Truncates an unfinished last write, and makes the rest durable: if only the process died, it may not be yet. The
     * file then ends with a whole sector, which the next tail marker can copy before anything else is written into it.
     */
    private void truncateTail(Segment segment, SegmentReader reader) throws IOException {
        int end = (int) segment.bytes;
        TailMarker latest = tailMarker;
        boolean possiblyTruncated = latest != null && latest.isLastBatchIncomplete(end);
        if (latest != null && possiblyTruncated) {
            notes = latest.notes();
        }
        if (possiblyTruncated || reader.hasNonZero(end)) {
            tornWrite = true;
            LOG.warn(
                    "log-tail-cut file={}/{} offset={} bytes={} reason=\"the last write is unfinished or damaged\"",
                    disk,
                    segment.name(),
                    end,
                    reader.size() - end);
        }
        int count = segments.count();
        if (count > 1) {
            segments.all().get(count - 2).file.force(); // the seal may not be on the disk yet
        }
        clearLastSector(segment, end);
        segment.file.truncate(segment.layout().sectorEnd(end));
        segment.file.force();
        disk.force();
    }

    /**
     * Reads the sector within which the records end, and fills the rest of it with zeros. If the zeros are there
     * already, the sector is not written: a power failure could destroy it, and an earlier log replay may have
     * overwritten the tail marker that had its copy.
     */
    private static void clearLastSector(Segment segment, int end) throws IOException {
        int start = segment.layout().sectorStart(end);
        byte[] zeros = new byte[segment.layout().sectorEnd(end) - end];
        if (zeros.length > 0) {
            ByteBuffer sector =
                    ByteBuffer.wrap(segment.tail, 0, segment.layout().sectorBytes());
            segment.file.read(sector, start);
            if (sector.hasRemaining() || !sector.position(end - start).equals(ByteBuffer.wrap(zeros))) {
                segment.file.write(ByteBuffer.wrap(zeros), end);
            }
        }
    }

    private void requireAllEntries() {
        for (int number = 0; number < groups.length; number++) {
            GroupIndex group = groups[number];
            for (long index = group.first(); index < group.next(); index++) {
                if (group.location(index) == Location.NONE) {
                    throw new DamagedLogException("the log is damaged: entry " + index + " of group " + number
                            + " is in none of the segments of " + disk + ", the oldest is "
                            + segments.oldest().name());
                }
            }
        }
    }

    private static boolean isIndex(long index, long least) {
        return index >= least && index <= GroupIndex.INDEX_MAX;
    }

    private void require(boolean holds, Segment segment, int offset, String expected) {
        if (!holds) {
            throw damaged(segment, offset, expected);
        }
    }

    private DamagedLogException damaged(Segment segment, int offset, String expected) {
        return new DamagedLogException(disk, segment.name(), offset, expected);
    }
}
