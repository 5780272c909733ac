package io.mandate.guard.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the records and consumer offsets of one guarded Kafka transaction. Nothing is sent until the guarded work
 * returns, so slow work does not block consumers.
 *
 * <p>A draft is valid only while the work that received it runs. This class is thread-safe.
 *
 * @param <K> the type of the records' keys
 * @param <V> the type of the records' values
 * @apiNote For applications.
 */
public final class KafkaDraft<K, V> {
    /**
     * The maximum size of one write in memory, 64 MiB. It counts keys, values, headers, and 100 bytes for each record
     * or offset.
     */
    public static final int BYTES_MAX = 64 << 20;

    private static final int OVERHEAD_BYTES = 100;

    record Consumed(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {}

    private final Serializer<K> keys;
    private final Serializer<V> values;
    private final FenceTopic fenceTopic;
    private final List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    private final List<Consumed> offsets = new ArrayList<>();
    private long bytes;
    private boolean ended;

    KafkaDraft(Serializer<K> keys, Serializer<V> values, FenceTopic fenceTopic) {
        this.keys = keys;
        this.values = values;
        this.fenceTopic = fenceTopic;
    }

    /**
     * Serializes a record, and adds it to the transaction. Records for the same partition keep their order.
     *
     * @throws IllegalArgumentException if the record is for the fence topic, or the write would exceed
     *     {@link #BYTES_MAX}
     * @throws IllegalStateException if the guarded work has already returned
     */
    public synchronized void send(ProducerRecord<K, V> record) {
        requireLent();
        String topic = record.topic();
        if (topic.equals(fenceTopic.name())) {
            throw new IllegalArgumentException("the topic " + topic + " holds the fences: choose a different topic");
        }
        // Copy the headers. Serializers may add to them, and must not find their own additions if the work is retried
        // with the same record.
        Headers headers = new ProducerRecord<>(
                        topic, null, "", "", List.of(record.headers().toArray()))
                .headers();
        byte[] key = copy(keys.serialize(topic, headers, record.key()));
        byte[] value = copy(values.serialize(topic, headers, record.value()));
        long size = OVERHEAD_BYTES + length(key) + length(value);
        for (Header header : headers) {
            size += header.key().length() + length(header.value());
        }
        reserve(size);
        records.add(new ProducerRecord<>(topic, record.partition(), record.timestamp(), key, value, headers));
    }

    /**
     * Adds a consumer's offsets to the transaction, so that they are committed atomically with the records.
     *
     * @param next the offset of the next record to read in each partition, as from
     *     {@code ConsumerRecords.nextOffsets()}
     * @param group the consumer's group, as from {@code Consumer.groupMetadata()}
     * @throws IllegalArgumentException if the write would exceed {@link #BYTES_MAX}
     * @throws IllegalStateException if the guarded work has already returned
     */
    public synchronized void sendOffsets(Map<TopicPartition, OffsetAndMetadata> next, ConsumerGroupMetadata group) {
        requireLent();
        Consumed consumed = new Consumed(Map.copyOf(next), Objects.requireNonNull(group, "group"));
        if (!next.isEmpty()) {
            reserve((long) OVERHEAD_BYTES * next.size());
            offsets.add(consumed);
        }
    }

    /** Copies serialized bytes, because a serializer may return the caller's own array, which the caller may reuse. */
    private static byte @Nullable [] copy(byte @Nullable [] bytes) {
        return bytes == null ? null : bytes.clone();
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private void reserve(long more) {
        if (bytes + more > BYTES_MAX) {
            throw new IllegalArgumentException("the write would have " + (bytes + more) + " bytes, more than "
                    + BYTES_MAX + ": divide it into several");
        }
        bytes += more;
    }

    private void requireLent() {
        if (ended) {
            throw new IllegalStateException("the guarded work has returned: send records only while it runs");
        }
    }

    synchronized void end() {
        ended = true;
    }

    synchronized List<ProducerRecord<byte[], byte[]>> records() {
        return records;
    }

    synchronized List<Consumed> offsets() {
        return offsets;
    }
}
