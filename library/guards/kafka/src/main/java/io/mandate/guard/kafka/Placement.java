package io.mandate.guard.kafka;

import static java.util.stream.Collectors.toSet;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The records of one guarded write, and all partitions to which the producer may send them. {@link Markers} must check
 * those partitions before the write. To keep the set small, records are assigned to their partitions in advance where
 * possible, so a leaderless partition blocks only the writes that go to it.
 */
record Placement(List<ProducerRecord<byte[], byte[]>> records, Set<TopicPartition> partitions) {
    /**
     * Assigns the records to partitions where possible, and collects all partitions that they may go to.
     *
     * @param builtIn whether the producer uses Kafka's built-in partitioner, and does not ignore keys
     */
    static Placement of(
            List<ProducerRecord<byte[], byte[]>> records,
            Function<String, List<PartitionInfo>> metadata,
            boolean builtIn) {
        Map<String, Topic> topics = new HashMap<>();
        List<ProducerRecord<byte[], byte[]>> placed = new ArrayList<>();
        Set<TopicPartition> partitions = new HashSet<>();
        Set<String> anywhere = new HashSet<>();
        for (ProducerRecord<byte[], byte[]> record : records) {
            Topic topic = topics.computeIfAbsent(record.topic(), name -> new Topic(metadata.apply(name)));
            Integer chosen = record.partition() == null && builtIn ? topic.choose(record.key()) : record.partition();
            if (chosen != null) {
                partitions.add(new TopicPartition(record.topic(), chosen));
            } else if (anywhere.add(record.topic())) {
                partitions.addAll(allOf(topic.all));
            }
            placed.add(new ProducerRecord<>(
                    record.topic(), chosen, record.timestamp(), record.key(), record.value(), record.headers()));
        }
        return new Placement(placed, partitions);
    }

    static Set<TopicPartition> allOf(List<PartitionInfo> topic) {
        return topic.stream()
                .map(each -> new TopicPartition(each.topic(), each.partition()))
                .collect(toSet());
    }

    private static final class Topic {
        private final List<PartitionInfo> all;

        /**
         * The partition for records without a key while some partitions have no leader; null if the producer may
         * choose.
         */
        private final @Nullable Integer refuge;

        Topic(List<PartitionInfo> all) {
            this.all = all;
            List<PartitionInfo> led =
                    all.stream().filter(each -> each.leader() != null).toList();
            this.refuge = led.isEmpty() || led.size() == all.size()
                    ? null
                    : led.get(ThreadLocalRandom.current().nextInt(led.size())).partition();
        }

        /** Returns the partition for a key, or null to leave the choice to the producer. */
        @Nullable
        Integer choose(byte @Nullable [] key) {
            return key == null ? refuge : Integer.valueOf(KeyHash.partition(key, all.size()));
        }
    }
}
