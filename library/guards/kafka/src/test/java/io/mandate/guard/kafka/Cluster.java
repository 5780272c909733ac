package io.mandate.guard.kafka;

import static io.mandate.testkit.Eventually.eventually;
import static java.util.stream.Collectors.toMap;

import io.mandate.fixtures.KafkaBroker;
import io.mandate.testkit.Eventually;
import io.mandate.testkit.internal.StoppedTerm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** A real broker with the default fence topic and a topic for entries, and plain clients of it. */
final class Cluster implements AutoCloseable {
    static final String FENCES = "mandate-fences";
    static final String ENTRIES = "entries";

    /** A policy for the topics that ask for one by their names, and ACLs for those that have any. */
    private static final String[] AS_A_SERVICE = {
        "create.topic.policy.class.name=" + ServicePolicy.class.getName(),
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found=true"
    };

    final KafkaBroker broker;
    final Admin admin;

    /** Gives all classes of tests the same cluster, and closes it after the last. */
    static final class Shared implements ParameterResolver {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == Cluster.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot()
                    .getStore(ExtensionContext.Namespace.GLOBAL)
                    .computeIfAbsent(Cluster.class, key -> new Cluster(AS_A_SERVICE), Cluster.class);
        }
    }

    Cluster(String... brokerSettings) {
        broker = KafkaBroker.start(brokerSettings);
        admin = Admin.create(settings());
        try (KafkaGuard<String, String> first = guard("first", Map.of()).build()) {
            first.createTopic();
            createTopic(ENTRIES, Map.of());
            // The broker creates the log of transactions now, and not within a test's time.
            first.fence(StoppedTerm.of("first", "candidate", 1));
        } catch (RuntimeException | Error failed) {
            close();
            throw failed;
        }
    }

    static <T> T await(Future<T> answer) {
        return Deadline.after(Eventually.LIMIT).await(answer);
    }

    Map<String, Object> settings() {
        return new HashMap<>(Map.of("bootstrap.servers", broker.bootstrapServers(), "retry.backoff.ms", 10));
    }

    KafkaGuardBuilder<String, String> guard(String resource, Map<String, Object> more) {
        Map<String, Object> settings = settings();
        settings.putAll(more);
        return KafkaGuard.on(settings, new StringSerializer(), new StringSerializer())
                .resource(resource);
    }

    void createTopic(String name, Map<String, String> settings) {
        await(admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(settings)))
                .all());
        eventually(name + " is known", () -> await(admin.listTopics().names()).contains(name));
    }

    /** Those that the topic has itself. */
    Map<String, String> settingsOf(String topic) {
        return await(admin.describeConfigs(List.of(new FenceTopic(topic).resource()))
                        .all())
                .values()
                .stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(toMap(ConfigEntry::name, ConfigEntry::value));
    }

    /** Waits for the topic if need be: the controller confirms a new one before the brokers learn of it. */
    TopicPartitionInfo partitionOf(String topic) {
        return eventually(topic + " is known", () -> partitionsOf(topic), known -> !known.isEmpty())
                .get(0);
    }

    private List<TopicPartitionInfo> partitionsOf(String topic) {
        try {
            var topics = await(admin.describeTopics(List.of(topic)).allTopicNames());
            return Objects.requireNonNull(topics.get(topic)).partitions();
        } catch (UnknownTopicOrPartitionException notYet) {
            return List.of();
        }
    }

    /** A producer that has just taken this id. */
    KafkaProducer<String, String> initialised(String transactionalId) {
        Map<String, Object> settings = settings();
        settings.put("transactional.id", transactionalId);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        Map<String, Object> settings = settings();
        settings.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false, "fetch.max.wait.ms", 10));
        settings.putAll(more);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** The values of a key, once every transaction that has written so far has ended. */
    List<String> committed(String topic, String key) {
        return read(topic, key, "read_committed");
    }

    List<String> read(String topic, String key, String isolation) {
        TopicPartition partition = new TopicPartition(topic, 0);
        long end = await(admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition))
                .offset();
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("isolation.level", isolation))) {
            consumer.assign(List.of(partition));
            eventually(topic + " is read up to " + end, () -> {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
                    if (key.equals(record.key())) {
                        values.add(record.value());
                    }
                }
                return consumer.position(partition) >= end;
            });
        }
        return values;
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        try {
            broker.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
