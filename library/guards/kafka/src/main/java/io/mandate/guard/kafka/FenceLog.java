package io.mandate.guard.kafka;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed records from the {@link FenceTopic}, and reports a hanging transaction that blocks the read. It owns
 * the consumer and the admin client that it uses. Not thread-safe.
 */
final class FenceLog implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(20);

    /** How often a blocked read checks for a hanging transaction. Most reads end sooner. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * The timeout of the check for a hanging transaction. The check queries all brokers, and an unavailable one must
     * not delay the read for long.
     */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    /** The size of the first window of a backward search, in offsets. Each further window is four times as large. */
    private static final int WINDOW_FIRST = 128;

    private static final int SEARCHED_MAX = 1 << 17;

    private final Admin admin;
    private final Consumer<byte[], byte[]> consumer;
    private final TopicPartition partition;
    private final String topicId;

    private FenceLog(Admin admin, Consumer<byte[], byte[]> consumer, FenceTopic topic, String topicId) {
        this.admin = admin;
        this.consumer = consumer;
        this.partition = topic.partition();
        this.topicId = topicId;
        consumer.assign(List.of(partition));
    }

    /** Opens the clients and verifies the topic's settings, which may have changed since the last check. */
    static FenceLog open(Clients clients, FenceTopic topic, Deadline deadline) {
        Admin admin = clients.admin();
        try {
            String topicId = topic.verifyOnceKnown(admin, deadline);
            return new FenceLog(admin, clients.consumer(), topic, topicId);
        } catch (RuntimeException | Error failed) {
            Clients.release(() -> admin.close(Duration.ZERO));
            throw failed;
        }
    }

    Admin admin() {
        return admin;
    }

    Consumer<byte[], byte[]> consumer() {
        return consumer;
    }

    TopicPartition partition() {
        return partition;
    }

    String topicId() {
        return topicId;
    }

    /** Returns the last stable offset: the offset of the first open transaction, or else the end of the topic. */
    long stableEnd(Deadline deadline) {
        return end(IsolationLevel.READ_COMMITTED, deadline);
    }

    /**
     * Returns the high watermark. The consumer would report the last stable offset instead, which another resource's
     * open transaction can hold back before this resource's latest fence.
     */
    long end(Deadline deadline) {
        return end(IsolationLevel.READ_UNCOMMITTED, deadline);
    }

    private long end(IsolationLevel level, Deadline deadline) {
        var ends = admin.listOffsets(Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(level));
        return deadline.await(ends.partitionResult(partition)).offset();
    }

    /**
     * Searches the topic between the end of a known index and a stable offset for a newer index. Returns the latest one
     * found, or else the known one.
     */
    TopicIndex latestIndex(TopicIndex known, long stableEnd, Deadline deadline) {
        AtomicReference<TopicIndex> latest = new AtomicReference<>(known);
        if (stableEnd - known.end() > WINDOW_FIRST) {
            search(known.end(), stableEnd, deadline, record -> {
                Optional<TopicIndex> stored = TopicIndex.in(record, topicId);
                stored.filter(index -> index.end() > known.end()).ifPresent(latest::set);
                return stored.isPresent();
            });
        }
        return Objects.requireNonNull(latest.get());
    }

    /**
     * Searches backwards from a stable offset in growing windows, through {@link #SEARCHED_MAX} offsets at most. Each
     * window is visited in full, oldest record first. The search ends after a window in which the visitor returned
     * true.
     */
    void search(long least, long stableEnd, Deadline deadline, Predicate<ConsumerRecord<byte[], byte[]>> visitor) {
        long floor = Math.max(least, stableEnd - SEARCHED_MAX);
        long to = stableEnd;
        for (long window = WINDOW_FIRST; to > floor; window *= 4) {
            long from = Math.max(floor, to - window);
            if (visit(from, to, deadline, visitor)) {
                return;
            }
            to = from;
        }
    }

    /** Adds the records up to a stable offset to the index. If this fails, the part that was added stays valid. */
    void extend(TopicIndex index, long stableEnd, Deadline deadline) {
        visit(index.end(), stableEnd, deadline, record -> {
            index.add(record);
            return false;
        });
        index.extendTo(stableEnd);
    }

    /** Passes all records in an offset range to the visitor, and returns whether it has returned true for any. */
    private boolean visit(long from, long to, Deadline deadline, Predicate<ConsumerRecord<byte[], byte[]>> visitor) {
        boolean found = false;
        consumer.seek(partition, from);
        while (position(deadline) < to) {
            if (deadline.hasPassed()) {
                throw notReadUpTo(to);
            }
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                found |= record.offset() < to && visitor.test(record);
            }
        }
        return found;
    }

    /**
     * Continues a reading at least up to the offset {@code end}, and waits for open transactions before that offset.
     */
    void read(Reading reading, long end, Deadline deadline) {
        Deadline nextCheck = Deadline.after(CHECK_INTERVAL);
        Optional<OpenTransaction> open = Optional.empty();
        consumer.seek(partition, reading.position());
        // Read past the end until there is no lag. A record before the end may have been compacted away meanwhile,
        // because a newer record with its key was written after the end.
        while (end > 0
                && (reading.position() < end || consumer.currentLag(partition).orElse(1) > 0)) {
            if (deadline.hasPassed()) {
                throw open.isPresent() ? open.get().stillOpen() : notReadUpTo(end);
            }
            if (nextCheck.hasPassed()) {
                open = checkOpenTransaction(deadline, null).filter(first -> first.startOffset() < end);
                nextCheck = Deadline.after(CHECK_INTERVAL);
            }
            consumer.poll(POLL).forEach(reading::add);
            long reached = position(deadline);
            reading.advanceTo(reached);
            if (reading.position() > reached) {
                consumer.seek(partition, reading.position());
            }
        }
    }

    /**
     * Checks whether the last transaction of this id hangs in the fence topic. Call it before creating a producer,
     * which would make the coordinator forget whether that transaction was committed.
     *
     * @throws BlockedException if it hangs
     */
    void requireNotHanging(String transactionalId, Deadline deadline) {
        checkOpenTransaction(deadline, transactionalId);
    }

    /**
     * Returns the first open transaction, or empty if the brokers report none or do not answer. Throws if it is found
     * to hang.
     */
    private Optional<OpenTransaction> checkOpenTransaction(Deadline deadline, @Nullable String onlyOfId) {
        Deadline checkDeadline = deadline.atMost(CHECK_TIMEOUT);
        Optional<OpenTransaction> open = Optional.empty();
        try {
            open = OpenTransaction.firstIn(partition, admin, checkDeadline);
            if (open.isPresent() && onlyOfId != null) {
                open.get().requireNotHanging(onlyOfId, admin, checkDeadline);
            } else if (open.isPresent()) {
                open.get().requireNotHanging(admin, checkDeadline);
            }
        } catch (InterruptException interrupted) {
            throw interrupted;
        } catch (KafkaException unanswered) {
            // Ignore the failure. The check only explains a wait, and must not fail a read that can still succeed.
        }
        return open;
    }

    private long position(Deadline deadline) {
        return consumer.position(partition, deadline.remaining());
    }

    private TimeoutException notReadUpTo(long end) {
        return new TimeoutException("topic " + partition.topic() + " was not read up to offset " + end);
    }

    @Override
    public void close() {
        Clients.release(consumer::close);
        Clients.release(() -> admin.close(Duration.ZERO));
    }
}
