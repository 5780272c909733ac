package io.mandate.guard.kafka;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads a resource's state from the beginning of the fence topic. Confined to its thread. */
final class FenceReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(20);

    /** How often a reader that is held up asks why. Most reads end sooner. */
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

    /** The question goes to all brokers, and one that is away must not hold up the read for long. */
    private static final Duration LOOK_TIMEOUT = Duration.ofSeconds(2);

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
            topic.verifyOnceKnown(admin, deadline);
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
        Deadline nextLook = Deadline.after(LOOK_INTERVAL);
        Optional<OpenTransaction> open = Optional.empty();
        while (end > 0 && !hasCaughtUp(end, deadline)) {
            if (deadline.hasPassed()) {
                throw open.isPresent()
                        ? open.get().stillOpen()
                        : new TimeoutException("topic " + partition.topic() + " was not read up to offset " + end);
            }
            if (nextLook.hasPassed()) {
                Deadline look = deadline.atMost(LOOK_TIMEOUT);
                try {
                    open = OpenTransaction.firstIn(partition, admin, look).filter(first -> first.startOffset() < end);
                    open.ifPresent(first -> first.requireNotHanging(admin, look));
                } catch (InterruptException interrupted) {
                    throw interrupted;
                } catch (KafkaException unanswered) {
                    // Looking only explains a wait, and must not fail a read that can still succeed.
                }
                nextLook = Deadline.after(LOOK_INTERVAL);
            }
            consumer.poll(POLL).forEach(record -> state.apply(record.key(), record.value(), record.headers()));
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
