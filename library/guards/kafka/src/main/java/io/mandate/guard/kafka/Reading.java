package io.mandate.guard.kafka;

import io.mandate.guard.kafka.Extents.Range;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The progress of loading one resource's state from the fence topic: the state so far, and the offsets still to read.
 * Those are the ranges that a {@link TopicIndex} lists, followed by everything after the index's end. It holds no Kafka
 * client, so a read that has timed out can be resumed with new clients. Not thread-safe.
 */
final class Reading {
    private final ResourceState state;
    private final TopicIndex index;
    private final Deque<Range> wanted;
    private final long indexedEnd;
    private long position;

    Reading(FenceTopic topic, String resource, TopicIndex index) {
        this.state = new ResourceState(topic, resource);
        this.index = index;
        this.indexedEnd = index.end();
        this.wanted = new ArrayDeque<>(index.rangesOf(resource));
        wanted.add(new Range(indexedEnd, Long.MAX_VALUE));
        advanceTo(0);
    }

    ResourceState state() {
        return state;
    }

    /** The stored index, extended by what has been read beyond it. */
    TopicIndex index() {
        return index;
    }

    /** Returns how far the reading has gone beyond the end of the stored index, in offsets. */
    long unindexed() {
        return index.end() - indexedEnd;
    }

    /** The next offset that is needed. */
    long position() {
        return position;
    }

    /** Applies the next committed record to the state and the index. Adding a record that is not needed is harmless. */
    void add(ConsumerRecord<byte[], byte[]> record) {
        state.apply(record.key(), record.value(), record.headers(), record.offset());
        index.add(record);
    }

    /** Notes that all records before this offset have been added, and moves the position to the next needed offset. */
    void advanceTo(long offset) {
        while (wanted.element().to() <= offset) {
            wanted.remove();
        }
        position = Math.max(offset, wanted.element().from());
        index.extendTo(position);
    }
}
