package io.mandate.guard.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The fence and the completed operations of one resource, rebuilt in memory from the records of the fence topic. This
 * class also creates those records. Not thread-safe.
 *
 * <p>The fence's key is the resource's name. An operation's key is that name, a tab and the operation id; neither part
 * can contain a tab. Some fields are in record headers, which the records of release 0.0.3 and earlier lack.
 */
final class ResourceState {
    /** Limits the tombstones in one transaction, in case far more operations are stored than the guard retains. */
    private static final int FORGOTTEN_PER_WRITE_MAX = 100;

    /** The header of a fence record that holds {@link Fence#writer}, in decimal. */
    private static final String WRITER = "mandate-writer";

    /** The header of an operation record that holds how many operations its guard retains, in decimal. */
    private static final String KEPT = "mandate-kept";

    /** The header of a fence record that holds the {@link Epoch} of its transaction. */
    private static final String EPOCH = "mandate-epoch";

    /** The retention count of an operation without the {@link #KEPT} header, as release 0.0.3 and earlier wrote it. */
    private static final long KEPT_UNKNOWN = 0;

    private record Operation(String result, long kept, long offset) {}

    /** The transaction that has written a version of the fence. */
    record Commit(long version, Epoch epoch) {}

    private final FenceTopic topic;
    private final String resource;
    private final String operationPrefix;

    /** The completed operations by id, oldest first. */
    private final Map<String, Operation> operations = new LinkedHashMap<>();

    /** The number of completed operations for each value of the {@link #KEPT} header. */
    private final Map<Long, Integer> counts = new HashMap<>();

    private FenceRecord latest = FenceRecord.NONE;

    /** Why the latest fence could not be parsed. A later valid record clears it. */
    private @Nullable IllegalArgumentException unreadable;

    ResourceState(FenceTopic topic, String resource) {
        this.topic = topic;
        this.resource = resource;
        this.operationPrefix = resource + "\t";
    }

    String resource() {
        return resource;
    }

    /**
     * Returns the resource's latest fence record.
     *
     * @throws GuardException if that record is in a format that this release cannot read
     */
    FenceRecord latest() {
        if (unreadable != null) {
            throw new GuardException(
                    "the fence of " + resource + " in topic " + topic.name() + " cannot be read: "
                            + unreadable.getMessage() + "; upgrade this library if a later release wrote it, and let"
                            + " nothing but guards write to this topic",
                    unreadable);
        }
        return latest;
    }

    /** Returns whether the latest fence record was written by this term. */
    boolean isOf(Term term) {
        return unreadable == null && latest.fence().equals(Fence.of(term));
    }

    Optional<String> resultOf(String operationId) {
        return Optional.ofNullable(operations.get(operationId)).map(Operation::result);
    }

    /** Returns the offset of the oldest remembered operation, or {@link Long#MAX_VALUE} if there is none. */
    long oldestOperationOffset() {
        return operations.isEmpty()
                ? Long.MAX_VALUE
                : operations.values().iterator().next().offset();
    }

    /**
     * Returns the version and epoch of a fence record of this resource, or an empty optional for any other record, or
     * one without an epoch.
     */
    Optional<Commit> commitIn(ConsumerRecord<byte[], byte[]> record) {
        if (!Arrays.equals(record.key(), resource.getBytes(UTF_8)) || record.value() == null) {
            return Optional.empty();
        }
        try {
            FenceRecord fence = FenceRecord.decode(new String(record.value(), UTF_8), Fence.WRITER_UNKNOWN);
            return Epoch.decode(text(record.headers(), EPOCH)).map(epoch -> new Commit(fence.version(), epoch));
        } catch (IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    /**
     * Updates the state with a committed record of the topic. Records of other resources are ignored.
     *
     * @param offset the record's offset, or -1 if it is unknown
     */
    void apply(byte @Nullable [] key, byte @Nullable [] value, Headers headers, long offset) {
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
                operations.put(operationId, new Operation(new String(value, UTF_8), kept, offset));
                counts.merge(kept, 1, Integer::sum);
            }
        }
    }

    private static String text(Headers headers, String name) {
        Header header = headers.lastHeader(name);
        return header == null || header.value() == null ? "" : new String(header.value(), UTF_8);
    }

    private static long number(Headers headers, String name, long otherwise) {
        String text = text(headers, name);
        try {
            return text.isEmpty() ? otherwise : Long.parseLong(text);
        } catch (NumberFormatException foreign) {
            return otherwise;
        }
    }

    private static ProducerRecord<byte[], byte[]> with(
            ProducerRecord<byte[], byte[]> record, String name, Object value) {
        record.headers().add(name, String.valueOf(value).getBytes(UTF_8));
        return record;
    }

    /**
     * Creates the Kafka record that stores a fence.
     *
     * @param epoch the epoch of the transaction that will write the record, or null if it is unknown
     */
    ProducerRecord<byte[], byte[]> recordOf(FenceRecord fence, @Nullable Epoch epoch) {
        ProducerRecord<byte[], byte[]> record =
                with(record(resource, fence.encode()), WRITER, fence.fence().writer());
        return epoch == null ? record : with(record, EPOCH, epoch.encode());
    }

    /**
     * Returns the record of a new operation, and tombstones for the oldest operations beyond the retention count. Only
     * operations that were written with the same count, or without one, are deleted.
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
