package io.mandate.guard.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * What the fence topic holds of one resource. The fence has the resource's name as its key, and an operation has that
 * name, a tab and its id; neither can contain a tab. The releases skip the records' headers, and write none. Not
 * thread-safe.
 */
final class ResourceState {
    /** Keeps a transaction small that finds more operations than it keeps. */
    private static final int FORGOTTEN_PER_WRITE_MAX = 100;

    /** Of a fence: its {@link Fence#writer}, in decimal. */
    private static final String WRITER = "mandate-writer";

    /** Of an operation: how many its guard keeps, in decimal. */
    private static final String KEPT = "mandate-kept";

    /** Stands for the missing header of a release's operation. */
    private static final long KEPT_UNKNOWN = 0;

    private record Operation(String result, long kept) {}

    private final FenceTopic topic;
    private final String resource;
    private final String operationPrefix;

    /** By id, oldest first. */
    private final Map<String, Operation> operations = new LinkedHashMap<>();

    /** How many of them have each value of {@link #KEPT}. */
    private final Map<Long, Integer> counts = new HashMap<>();

    private FenceRecord latest = FenceRecord.NONE;

    /** Why the latest fence could not be read. A later record mends that. */
    private @Nullable IllegalArgumentException unreadable;

    ResourceState(FenceTopic topic, String resource) {
        this.topic = topic;
        this.resource = resource;
        this.operationPrefix = resource + "\t";
    }

    /** @throws GuardException if it is not in a format of this version */
    FenceRecord latest() {
        if (unreadable != null) {
            throw new GuardException(
                    "the fence of " + resource + " in topic " + topic.name() + " cannot be read: "
                            + unreadable.getMessage() + "; upgrade this library if a later one wrote it, and let"
                            + " nothing but guards write to this topic",
                    unreadable);
        }
        return latest;
    }

    /** Whether this term has written last. */
    boolean isOf(Term term) {
        return unreadable == null && latest.fence().equals(Fence.of(term));
    }

    Optional<String> resultOf(String operationId) {
        return Optional.ofNullable(operations.get(operationId)).map(Operation::result);
    }

    /** Takes in a committed record of the topic, which may be another resource's. */
    void apply(byte @Nullable [] key, byte @Nullable [] value, Headers headers) {
        String name = key == null ? "" : new String(key, UTF_8);
        if (name.equals(resource)) {
            try {
                latest = value == null
                        ? FenceRecord.NONE
                        : FenceRecord.decode(new String(value, UTF_8), number(headers, WRITER, Fence.WRITER_UNKNOWN));
                unreadable = null;
            } catch (IllegalArgumentException foreign) {
                unreadable = foreign;
            }
        } else if (name.startsWith(operationPrefix)) {
            String operationId = name.substring(operationPrefix.length());
            Operation before = operations.remove(operationId);
            if (before != null) {
                counts.merge(before.kept, -1, Integer::sum);
            }
            if (value != null) {
                long kept = number(headers, KEPT, KEPT_UNKNOWN);
                operations.put(operationId, new Operation(new String(value, UTF_8), kept));
                counts.merge(kept, 1, Integer::sum);
            }
        }
    }

    private static long number(Headers headers, String name, long otherwise) {
        Header header = headers.lastHeader(name);
        try {
            return header == null || header.value() == null
                    ? otherwise
                    : Long.parseLong(new String(header.value(), UTF_8));
        } catch (NumberFormatException foreign) {
            return otherwise;
        }
    }

    private static ProducerRecord<byte[], byte[]> with(
            ProducerRecord<byte[], byte[]> record, String name, long number) {
        record.headers().add(name, Long.toString(number).getBytes(UTF_8));
        return record;
    }

    ProducerRecord<byte[], byte[]> recordOf(FenceRecord fence) {
        return with(record(resource, fence.encode()), WRITER, fence.fence().writer());
    }

    /**
     * The record of a new operation, and tombstones for those that it displaces: only those of guards that keep as
     * many, and those of a release.
     */
    List<ProducerRecord<byte[], byte[]>> recordsOf(String operationId, String result, int operationsKept) {
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
        int surplus = Math.max(
                0,
                counts.getOrDefault((long) operationsKept, 0)
                        + counts.getOrDefault(KEPT_UNKNOWN, 0)
                        + 1
                        - operationsKept);
        operations.entrySet().stream()
                .filter(each -> each.getValue().kept == operationsKept || each.getValue().kept == KEPT_UNKNOWN)
                .map(Map.Entry::getKey)
                .limit(Math.min(surplus, FORGOTTEN_PER_WRITE_MAX))
                .forEach(oldest -> records.add(record(operationPrefix + oldest, null)));
        records.add(with(record(operationPrefix + operationId, result), KEPT, operationsKept));
        return records;
    }

    private ProducerRecord<byte[], byte[]> record(String key, @Nullable String value) {
        return new ProducerRecord<>(
                topic.name(),
                topic.partition().partition(),
                key.getBytes(UTF_8),
                value == null ? null : value.getBytes(UTF_8));
    }
}
