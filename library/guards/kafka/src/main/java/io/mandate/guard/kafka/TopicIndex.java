package io.mandate.guard.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mandate.guard.kafka.Extents.Range;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * An index of the offsets at which the fence topic holds each resource's fence and operations, so that a new leader
 * need not read the whole topic. Guards store it in that topic from time to time. Compaction alone does not keep the
 * topic short: transaction markers and tombstones stay for a day, and with a shorter {@code delete.retention.ms} an
 * offline replica could miss an abort marker.
 *
 * <p>An index describes the committed records before its {@link #end}, which never change. So every index is right,
 * whichever guard wrote it, and a reader needs only the records from that end on. Without an index, it reads
 * everything. Not thread-safe.
 */
final class TopicIndex {
    /** The index's record key, which has the form of an operation of a nameless resource, so no resource has it. */
    private static final byte[] KEY = "\tindex".getBytes(UTF_8);

    private static final String FORMAT = "mandate-index 1";

    /** The size limit of an index. It is far below Kafka's default, because a rejected index would fail the write. */
    private static final int BYTES_MAX = 256 << 10;

    private static final int RANGES_IN_ALL_MAX = 4096;

    private static final class Entry {
        /** The offset of the latest fence, or -1. */
        long fence = -1;

        Extents operations = new Extents();
    }

    private final String topicId;
    private final Map<String, Entry> entries = new TreeMap<>();
    private long end;

    /** Creates an empty index. It records the topic's id, because its offsets are invalid in a copy of the topic. */
    TopicIndex(String topicId) {
        this.topicId = topicId;
    }

    String topicId() {
        return topicId;
    }

    /** The first offset that the index does not describe. */
    long end() {
        return end;
    }

    /** Adds the next committed record to the index. A record before {@link #end} is already indexed, and is ignored. */
    void add(ConsumerRecord<byte[], byte[]> record) {
        if (record.offset() < end) {
            return;
        }
        end = record.offset() + 1;
        String key = record.key() == null ? "" : new String(record.key(), UTF_8);
        int tab = key.indexOf('\t');
        String resource = tab < 0 ? key : key.substring(0, tab);
        if (!resource.isEmpty() && resource.indexOf('\n') < 0) {
            Entry entry = entries.computeIfAbsent(resource, first -> new Entry());
            if (tab < 0) {
                entry.fence = record.offset();
            } else {
                entry.operations.add(record.offset());
            }
        }
    }

    /** Notes that all committed records before this offset have been added. */
    void extendTo(long offset) {
        end = Math.max(end, offset);
    }

    /**
     * Forgets a resource's operations before an offset. Only the resource's own writer can call this, because only it
     * knows which operations are no longer retained.
     */
    void dropOperationsBefore(String resource, long offset) {
        Entry entry = entries.get(resource);
        if (entry != null) {
            entry.operations.dropBefore(offset);
        }
    }

    /**
     * Returns the offset ranges before {@link #end} that hold a resource's fence and operations, in ascending order.
     */
    List<Range> rangesOf(String resource) {
        Entry entry = entries.getOrDefault(resource, new Entry());
        List<Range> ranges = new ArrayList<>(entry.operations.ranges());
        if (entry.fence >= 0) {
            ranges.add(new Range(entry.fence, entry.fence + 1));
        }
        ranges.sort(Comparator.comparingLong(Range::from));
        return ranges;
    }

    /**
     * Encodes this index as a record with the format, the topic's id, the end offset, and a line for each resource.
     * Returns an empty optional if the record would be too large.
     */
    Optional<ProducerRecord<byte[], byte[]>> toRecord(TopicPartition partition) {
        int rangesMax = Math.max(1, RANGES_IN_ALL_MAX / Math.max(1, entries.size()));
        StringBuilder text = new StringBuilder(FORMAT + "\n" + topicId + "\n" + end);
        entries.forEach((resource, entry) -> {
            entry.operations.limitTo(rangesMax);
            text.append('\n').append(resource).append('\t').append(entry.fence);
            text.append('\t').append(entry.operations.encode());
        });
        byte[] value = text.toString().getBytes(UTF_8);
        return value.length > BYTES_MAX
                ? Optional.empty()
                : Optional.of(new ProducerRecord<>(partition.topic(), partition.partition(), KEY.clone(), value));
    }

    /** Parses a record as an index. Returns an empty optional unless it is an index of this topic in a known format. */
    static Optional<TopicIndex> in(ConsumerRecord<byte[], byte[]> record, String topicId) {
        if (!Arrays.equals(record.key(), KEY) || record.value() == null) {
            return Optional.empty();
        }
        String[] lines = new String(record.value(), UTF_8).split("\n", -1);
        if (lines.length < 3 || !lines[0].equals(FORMAT) || !lines[1].equals(topicId)) {
            return Optional.empty();
        }
        try {
            TopicIndex index = new TopicIndex(topicId);
            index.end = Long.parseLong(lines[2]);
            Arrays.stream(lines).skip(3).forEach(index::decodeEntry);
            return Optional.of(index).filter(read -> read.end >= 0 && read.end <= record.offset());
        } catch (IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    private void decodeEntry(String line) {
        String[] fields = line.split("\t", -1);
        if (fields.length != 3) {
            throw new IllegalArgumentException("a line does not have three fields");
        }
        Entry entry = new Entry();
        entry.fence = Long.parseLong(fields[1]);
        entry.operations = Extents.decode(fields[2], end);
        entries.put(fields[0], entry);
    }
}
