package io.mandate.guard.kafka;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Decides when a {@link Session} adds an updated {@link TopicIndex} to a transaction, and builds that index. An index
 * is due after the session has itself written a certain number of offsets. Each index extends the latest one that any
 * session has stored, so indexing reads the fence topic about once, however many resources share it. Not thread-safe.
 */
final class Indexer {
    private static final int INTERVAL_OFFSETS_MIN = 64;

    /**
     * The interval between two indexes is at least one offset for this many bytes of the index, so that indexes take
     * less than a tenth of the topic.
     */
    private static final int INDEX_BYTES_PER_OFFSET = 12;

    /** The number of offsets until the next attempt, if the index was too large for a record. */
    private static final int INTERVAL_OFFSETS_MAX = 1 << 15;

    /** The longest time by which building an index may delay a write. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final FenceLog log;
    private final String resource;
    private TopicIndex index;
    private long offsetsUntilNext;

    Indexer(FenceLog log, String resource, Reading reading) {
        this.log = log;
        this.resource = resource;
        this.index = reading.index();
        // Count the unindexed offsets already read, so that short sessions write indexes too. Randomise the interval,
        // so that sessions that start together do not write their indexes at the same time.
        int interval = intervalAfter(index.toRecord(log.partition()));
        offsetsUntilNext = ThreadLocalRandom.current().nextLong(interval / 2, interval + 1) - reading.unindexed();
    }

    /**
     * The index for the next transaction, if one is due.
     *
     * @param offsets how many offsets this transaction takes in the fence topic
     * @param state the resource's state after the session's last commit
     */
    Optional<ProducerRecord<byte[], byte[]>> next(int offsets, ResourceState state, Deadline deadline) {
        offsetsUntilNext -= offsets;
        if (offsetsUntilNext > 0) {
            return Optional.empty();
        }
        Deadline soon = deadline.atMost(TIMEOUT);
        try {
            long stableEnd = log.stableEnd(soon);
            index = log.latestIndex(index, stableEnd, soon);
            log.extend(index, stableEnd, soon);
        } catch (InterruptException interrupted) {
            throw interrupted;
        } catch (KafkaException unread) {
            // Use the index as far as it got. It is still correct for the records that it covers.
        }
        // Drop the operations that the resource no longer retains. This is safe even if the index has records that the
        // state lacks: another producer then wrote them, so this session cannot commit.
        index.dropOperationsBefore(resource, state.oldestOperationOffset());
        Optional<ProducerRecord<byte[], byte[]>> record = index.toRecord(log.partition());
        offsetsUntilNext = intervalAfter(record);
        return record;
    }

    private static int intervalAfter(Optional<ProducerRecord<byte[], byte[]>> index) {
        return index.map(record -> Math.max(INTERVAL_OFFSETS_MIN, record.value().length / INDEX_BYTES_PER_OFFSET))
                .orElse(INTERVAL_OFFSETS_MAX);
    }
}
