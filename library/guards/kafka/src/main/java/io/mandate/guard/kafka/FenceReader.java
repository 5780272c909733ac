package io.mandate.guard.kafka;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads a resource's state from the beginning of the fence topic. Confined to its thread. */
final class FenceReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(20);

    private final Admin admin;
    private final Consumer<byte[], byte[]> consumer;
    private final TopicPartition partition;
    private final ResourceState state;

    private FenceReader(Admin admin, Consumer<byte[], byte[]> consumer, FenceTopic topic, String resource) {
        this.admin = admin;
        this.consumer = consumer;
        this.partition = topic.partition();
        this.state = new ResourceState(topic, resource);
        consumer.assign(List.of(partition));
    }

    /** Also verifies the topic's settings, which may have changed since the last time. */
    static FenceReader open(Clients clients, FenceTopic topic, String resource, Deadline deadline) {
        Admin admin = clients.admin();
        try {
            topic.verify(admin, deadline);
            return new FenceReader(admin, clients.consumer(), topic, resource);
        } catch (RuntimeException | Error failed) {
            Clients.release(() -> admin.close(Duration.ZERO));
            throw failed;
        }
    }

    /** Reads up to the first open transaction. What it returns is committed, but may not be the latest. */
    ResourceState readStable(Deadline deadline) {
        return readTo(end(IsolationLevel.READ_COMMITTED, deadline), deadline);
    }

    /**
     * Reads all that was committed before this call. A consumer's own idea of the end is the last stable offset, and an
     * open transaction of another resource keeps that before the latest fence. So this waits for the high watermark.
     */
    ResourceState readAll(Deadline deadline) {
        return readTo(end(IsolationLevel.READ_UNCOMMITTED, deadline), deadline);
    }

    private long end(IsolationLevel level, Deadline deadline) {
        var ends = admin.listOffsets(Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(level));
        return deadline.await(ends.partitionResult(partition)).offset();
    }

    private ResourceState readTo(long end, Deadline deadline) {
        while (end > 0 && !hasCaughtUp(end, deadline)) {
            if (deadline.hasPassed()) {
                throw new TimeoutException("topic " + partition.topic() + " was not read up to offset " + end
                        + ", perhaps because a transaction hangs in it: see kafka-transactions.sh find-hanging");
            }
            consumer.poll(POLL).forEach(record -> state.apply(record.key(), record.value()));
        }
        return state;
    }

    /** Compaction may meanwhile have replaced a record before the end by one after it, so no lag may remain. */
    private boolean hasCaughtUp(long end, Deadline deadline) {
        return consumer.position(partition, Duration.ofNanos(deadline.remainingNanos())) >= end
                && consumer.currentLag(partition).orElse(1) <= 0;
    }

    @Override
    public void close() {
        Clients.release(consumer::close);
        Clients.release(() -> admin.close(Duration.ZERO));
    }
}
