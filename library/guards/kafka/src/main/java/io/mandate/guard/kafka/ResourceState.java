package io.mandate.guard.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mandate.election.guard.GuardException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * What the fence topic holds of one resource. The fence has the resource's name as its key, and an operation has that
 * name, a tab and its id; neither can contain a tab. Not thread-safe.
 */
final class ResourceState {
    /** Keeps a transaction small after the number of operations to keep was lowered. */
    private static final int FORGOTTEN_PER_WRITE_MAX = 100;

    private final FenceTopic topic;
    private final String resource;
    private final String operationPrefix;

    /** Results by id, oldest first. */
    private final Map<String, String> operations = new LinkedHashMap<>();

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

    Optional<String> resultOf(String operationId) {
        return Optional.ofNullable(operations.get(operationId));
    }

    /** Takes in a committed record of the topic, which may be another resource's. */
    void apply(byte @Nullable [] key, byte @Nullable [] value) {
        String name = key == null ? "" : new String(key, UTF_8);
        if (name.equals(resource)) {
            try {
                latest = value == null ? FenceRecord.NONE : FenceRecord.decode(new String(value, UTF_8));
                unreadable = null;
            } catch (IllegalArgumentException foreign) {
                unreadable = foreign;
            }
        } else if (name.startsWith(operationPrefix)) {
            String operationId = name.substring(operationPrefix.length());
            operations.remove(operationId);
            if (value != null) {
                operations.put(operationId, new String(value, UTF_8));
            }
        }
    }

    ProducerRecord<byte[], byte[]> recordOf(FenceRecord fence) {
        return record(resource, fence.encode());
    }

    /** The record of a new operation, and tombstones for those that it displaces. */
    List<ProducerRecord<byte[], byte[]>> recordsOf(String operationId, String result, int operationsKept) {
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
        int surplus = Math.max(0, operations.size() + 1 - operationsKept);
        operations.keySet().stream()
                .limit(Math.min(surplus, FORGOTTEN_PER_WRITE_MAX))
                .forEach(oldest -> records.add(record(operationPrefix + oldest, null)));
        records.add(record(operationPrefix + operationId, result));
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
