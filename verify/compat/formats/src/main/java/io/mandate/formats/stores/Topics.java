package io.mandate.formats.stores;

import static io.mandate.formats.stores.JsonFiles.JSON;
import static io.mandate.testkit.Eventually.eventually;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.mandate.fixtures.KafkaBroker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** A real Kafka. Its topics have one partition, and are saved with their own settings and their committed records. */
public final class Topics implements Saved {
    /**
     * A record.
     *
     * @param headers as {@code name=value}; null if it has none
     */
    public record Message(
            String key, String value, @Nullable String headers) {
        static Message of(ConsumerRecord<String, String> read) {
            String headers = Stream.of(read.headers().toArray())
                    .map(header -> header.key() + "=" + new String(header.value(), StandardCharsets.UTF_8))
                    .collect(Collectors.joining(" "));
            return new Message(read.key(), read.value(), headers.isEmpty() ? null : headers);
        }

        ProducerRecord<String, String> to(String topic) {
            ProducerRecord<String, String> record = new ProducerRecord<>(topic, key, value);
            if (headers != null) {
                for (String header : headers.split(" ", -1)) {
                    String[] nameAndValue = header.split("=", 2);
                    record.headers().add(nameAndValue[0], nameAndValue[1].getBytes(StandardCharsets.UTF_8));
                }
            }
            return record;
        }
    }

    record Topic(Map<String, String> settings, List<Message> records) {}

    private final KafkaBroker broker = KafkaBroker.start();
    private final Admin admin = Admin.create(settings());

    /** The settings of a client. */
    public Map<String, Object> settings() {
        return new HashMap<>(Map.of("bootstrap.servers", broker.bootstrapServers()));
    }

    /** The committed records, once every transaction that has written so far has ended. */
    public List<Message> committed(String topic) throws ExecutionException, InterruptedException {
        TopicPartition partition = new TopicPartition(topic, 0);
        long end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
        Map<String, Object> settings = settings();
        settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        List<Message> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            eventually(topic + " is read up to " + end, () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(read -> records.add(Message.of(read)));
                return consumer.position(partition) >= end;
            });
        }
        return records;
    }

    @Override
    public void save(Path fixture) throws IOException, ExecutionException, InterruptedException {
        JsonObject topics = new JsonObject();
        for (String name : new TreeSet<>(admin.listTopics().names().get())) {
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
            Map<String, String> settings = new TreeMap<>();
            for (ConfigEntry setting : admin.describeConfigs(List.of(topic))
                    .all()
                    .get()
                    .values()
                    .iterator()
                    .next()
                    .entries()) {
                if (setting.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                    settings.put(setting.name(), setting.value());
                }
            }
            topics.add(name, JSON.toJsonTree(new Topic(settings, committed(name))));
        }
        JsonFiles.write(fixture, topics);
    }

    @Override
    public void load(Path fixture) throws IOException, ExecutionException, InterruptedException {
        try (var producer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
            for (Map.Entry<String, JsonElement> saved : JsonFiles.read(fixture).entrySet()) {
                Topic topic = JSON.fromJson(saved.getValue(), Topic.class);
                admin.createTopics(List.of(new NewTopic(saved.getKey(), 1, (short) 1).configs(topic.settings())))
                        .all()
                        .get();
                for (Message message : topic.records()) {
                    producer.send(message.to(saved.getKey())).get();
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        admin.close(Duration.ZERO);
        broker.close();
    }
}
