package io.mandate.guard.kafka;

import static io.mandate.guard.kafka.Cluster.await;
import static io.mandate.guard.kafka.Resource.term;
import static io.mandate.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The check for hanging transactions does not hinder ordinary writes, beside other producers or with few rights. */
@Tag("servers")
@ExtendWith(Cluster.Shared.class)
class SharedTopicTest {
    private final Cluster cluster;
    private final Resource resource;
    private final String topic;

    SharedTopicTest(Cluster cluster) {
        this.cluster = cluster;
        this.resource = new Resource(cluster);
        this.topic = "topic-" + resource.name;
    }

    @AfterEach
    void closeGuards() {
        resource.close();
    }

    private void write(KafkaGuard<String, String> guard, String value) {
        guard.runOnce(term(1), value, draft -> draft.send(new ProducerRecord<>(topic, "key", value)));
    }

    private KafkaProducer<String, String> openAnotherTransaction() {
        KafkaProducer<String, String> other = cluster.initialised("other-" + resource.name);
        other.beginTransaction();
        await(other.send(new ProducerRecord<>(topic, "key", "other")));
        return other;
    }

    private List<AclBinding> grantOnly(ResourceType type, String name, AclOperation... operations) {
        List<AclBinding> acls = Stream.of(operations)
                .map(operation -> new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry("User:ANONYMOUS", "*", operation, AclPermissionType.ALLOW)))
                .toList();
        await(cluster.admin.createAcls(acls).all());
        return acls;
    }

    private void awaitReadable(boolean readable) {
        var partitions = List.of(new TopicPartition(topic, 0));
        eventually(
                "the broker has the ACLs",
                () -> readable
                        != catchThrowable(() -> await(cluster.admin
                                        .describeProducers(partitions)
                                        .all()))
                                instanceof TopicAuthorizationException);
    }

    @Test
    void theOpenTransactionOfAnotherProducerHoldsUpNoWrite() {
        cluster.createTopic(topic, Map.of());
        try (KafkaProducer<String, String> other = openAnotherTransaction()) {
            KafkaGuard<String, String> guard = resource.open();
            write(guard, "one");
            write(guard, "two");
            other.commitTransaction();
        }

        assertThat(cluster.committed(topic, "key")).containsExactly("other", "one", "two");
    }

    @Test
    void withTheLeastPermissionsItHoldsUpOnlyTheFirstWriteOfANewProducer() {
        cluster.createTopic(topic, Map.of());
        KafkaGuardBuilder<String, String> builder = resource.builder().fenceTopic(resource.name);
        resource.open(builder).createTopic();
        grantOnly(ResourceType.TRANSACTIONAL_ID, resource.name + ":" + resource.name, AclOperation.WRITE);
        grantOnly(
                ResourceType.TOPIC,
                resource.name,
                AclOperation.READ,
                AclOperation.WRITE,
                AclOperation.DESCRIBE_CONFIGS);
        List<AclBinding> writeOnly = grantOnly(ResourceType.TOPIC, topic, AclOperation.WRITE);
        awaitReadable(false);

        KafkaGuard<String, String> guard = resource.open(builder);
        write(guard, "one");
        try (KafkaProducer<String, String> other = openAnotherTransaction()) {
            write(guard, "two");
            write(guard, "three");

            KafkaGuard<String, String> next = resource.open(builder.operationTimeout(Duration.ofSeconds(2)));
            eventually(
                    "the guard names the remedy",
                    () -> String.valueOf(catchThrowable(() -> write(next, "four")))
                            .contains("grant Read on the topic"));
            other.commitTransaction();
        }
        write(guard, "four");

        await(cluster.admin.deleteAcls(List.of(writeOnly.get(0).toFilter())).all());
        awaitReadable(true);
        assertThat(cluster.committed(topic, "key")).containsExactly("one", "other", "two", "three", "four");
    }

    @Test
    void anInterceptorMayChangeTheTopic() {
        cluster.createTopic(topic, Map.of());
        KafkaGuard<String, String> guard = resource.open(cluster.guard(resource.name, Renaming.SETTINGS));

        for (String value : List.of("one", "two")) {
            guard.runOnce(
                    term(1), value, draft -> draft.send(new ProducerRecord<>(Renaming.PREFIX + topic, "key", value)));
        }

        assertThat(cluster.committed(topic, "key")).containsExactly("one", "two");
        assertThat(await(cluster.admin.listTopics().names())).doesNotContain(Renaming.PREFIX + topic);
    }

    /** The guard's timeout is shorter than its wait for a partition without a leader. */
    @Test
    void aWriteFollowsATopicThatWasCreatedAgainWithFewerPartitions() {
        await(cluster.admin
                .createTopics(List.of(new NewTopic(topic, 7, (short) 1)))
                .all());
        KafkaGuard<String, String> guard = resource.open(resource.builder().operationTimeout(Duration.ofMillis(9_900)));
        guard.runOnce(term(1), "7", draft -> draft.send(new ProducerRecord<>(topic, "anywhere")));
        await(cluster.admin.deleteTopics(List.of(topic)).all());
        cluster.createTopic(topic, Map.of());

        guard.runOnce(term(1), "8", draft -> {
            draft.send(new ProducerRecord<>(topic, "anywhere"));
            draft.send(new ProducerRecord<>(topic, "key", "two"));
        });

        assertThat(cluster.committed(topic, "key")).containsExactly("two");
    }

    /** Sends a record to the partition that its value names, among those that the producer knows. */
    public static final class ByValue implements Partitioner {
        @Override
        public int partition(
                String topic,
                Object key,
                byte[] keyBytes,
                Object value,
                byte[] bytes,
                org.apache.kafka.common.Cluster known) {
            return (bytes[0] - '0') % known.partitionCountForTopic(topic);
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    /** The guard has already verified the partition that is gone, so only the record's missing answer can show that. */
    @Test
    void aWriteDoesNotWaitForAPartitionThatIsGoneAndWasNeverWritten() {
        await(cluster.admin
                .createTopics(List.of(new NewTopic(topic, 7, (short) 1)))
                .all());
        Map<String, Object> byValue = Map.of(ProducerConfig.PARTITIONER_CLASS_CONFIG, ByValue.class);
        KafkaGuard<String, String> guard =
                resource.open(cluster.guard(resource.name, byValue).operationTimeout(Duration.ofMillis(9_900)));
        guard.runOnce(term(1), "7", draft -> draft.send(new ProducerRecord<>(topic, "key", "0")));
        await(cluster.admin.deleteTopics(List.of(topic)).all());
        cluster.createTopic(topic, Map.of());

        guard.runOnce(term(1), "8", draft -> draft.send(new ProducerRecord<>(topic, "key", "6")));

        assertThat(cluster.committed(topic, "key")).containsExactly("6");
    }

    @Test
    void aKeyGoesWhereThePlainProducerSendsIt() {
        await(cluster.admin
                .createTopics(List.of(new NewTopic(topic, 7, (short) 1)))
                .all());
        Map<String, Integer> expected = new HashMap<>();
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (KafkaProducer<String, String> plain = cluster.initialised("other-" + resource.name)) {
            plain.beginTransaction();
            for (String key : List.of("", "a", "b", "order-17", "\u00e4")) {
                expected.put(
                        key,
                        await(plain.send(new ProducerRecord<>(topic, key, ""))).partition());
                records.add(new ProducerRecord<>(topic, key.getBytes(UTF_8), new byte[0]));
            }
            plain.commitTransaction();

            assertThat(Placement.of(records, plain::partitionsFor, true).records())
                    .allSatisfy(record ->
                            assertThat(record.partition()).isEqualTo(expected.get(new String(record.key(), UTF_8))));
            assertThat(Placement.of(records, plain::partitionsFor, false).partitions())
                    .hasSize(7);
        }
    }

    @Test
    void offsetsWaitForAnOpenTransactionOnThem() {
        TopicPartition input = new TopicPartition(Cluster.ENTRIES, 0);
        try (KafkaConsumer<String, String> consumer = cluster.consumer(Map.of("group.id", resource.name));
                KafkaProducer<String, String> other = cluster.initialised("other-" + resource.name)) {
            other.beginTransaction();
            other.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(1)), consumer.groupMetadata());
            var offsets = Map.of(input, new OffsetAndMetadata(2));
            var consumed = List.of(new KafkaDraft.Consumed(offsets, consumer.groupMetadata()));

            OffsetMarkers markers = new OffsetMarkers(cluster.admin, resource.transactionalId());
            assertThatThrownBy(() -> markers.await(consumed, Deadline.after(Duration.ofSeconds(1))))
                    .isInstanceOfAny(BlockedException.class, TimeoutException.class);
            other.commitTransaction();
            KafkaGuard<String, String> guard = resource.open();
            for (String id : List.of("7", "8")) {
                guard.runOnce(term(1), id, draft -> draft.sendOffsets(offsets, consumer.groupMetadata()));
            }

            assertThat(consumer.committed(Set.of(input))).isEqualTo(offsets);
        }
    }
}
