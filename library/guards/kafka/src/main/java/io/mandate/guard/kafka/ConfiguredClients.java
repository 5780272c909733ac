package io.mandate.guard.kafka;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Creates the guard's Kafka producer, consumer and admin client from the producer settings that the user has supplied.
 * It rejects settings that would make the guard unsafe.
 */
final class ConfiguredClients implements Clients {
    /** The default timeout of requests and transactions, which limits how long a paused leader blocks consumers. */
    private static final int TIMEOUT_MILLIS = 10_000;

    /**
     * How long a fetch waits for records. It is short because the guard reads only existing records, and closing a
     * consumer waits for its last fetch.
     */
    private static final int FETCH_WAIT_MILLIS = 10;

    /**
     * The fetch size per partition. It is small because a reader that skips through the fence topic discards most of
     * each fetch.
     */
    private static final int FETCH_BYTES = 128 << 10;

    private final Map<String, Object> settings;
    private final String transactionalId;

    /** @throws IllegalArgumentException if a setting would defeat the guard */
    ConfiguredClients(Map<String, Object> settings, String transactionalId) {
        ClientVersion.requireSafe();
        this.settings = settings;
        this.transactionalId = transactionalId;
        if (!settings.containsKey(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG)) {
            throw new IllegalArgumentException("the producer's settings lack bootstrap.servers: name the brokers");
        }
        allowOnly(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId);
        allowOnly(ProducerConfig.ACKS_CONFIG, "all", "-1");
        allowOnly(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "true");
        allowOnly("transaction.two.phase.commit.enable", "false");
    }

    private void allowOnly(String name, String... allowed) {
        String value = String.valueOf(settings.getOrDefault(name, allowed[0])).strip();
        if (!Set.of(allowed).contains(value) && !Set.of(allowed).contains(value.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException("the producer's setting " + name + " is '" + value
                    + "', but the guard needs '" + allowed[0] + "': omit it");
        }
    }

    @Override
    public Producer<byte[], byte[]> producer(BeforeRecord step) {
        Map<String, Object> own = new HashMap<>(settings);
        own.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId);
        own.putIfAbsent(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, TIMEOUT_MILLIS);
        own.putIfAbsent(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT_MILLIS);
        // Run the step in a serializer, which is the only hook that both sees the topic that the interceptors have
        // chosen and can stop the record.
        Serializer<byte[]> values = (topic, value) -> {
            step.forTopic(topic);
            return value;
        };
        return new KafkaProducer<>(own, new ByteArraySerializer(), values);
    }

    @Override
    public Consumer<byte[], byte[]> consumer() {
        Map<String, Object> own = sharedWith(ConsumerConfig.configNames());
        own.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        own.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        own.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        own.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, FETCH_WAIT_MILLIS);
        own.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, FETCH_BYTES);
        // Let each poll return a whole fetch, so that the reader can tell when it has caught up.
        own.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, Integer.MAX_VALUE);
        own.put(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        return new KafkaConsumer<>(own, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    @Override
    public Admin admin() {
        return Admin.create(sharedWith(AdminClientConfig.configNames()));
    }

    @Override
    public String transactionalId() {
        return transactionalId;
    }

    @Override
    public Routing routing() {
        if (!isUnset(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG, "[]")) {
            return Routing.INTERCEPTORS;
        }
        return isUnset(ProducerConfig.PARTITIONER_CLASS_CONFIG, "")
                        && isUnset(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG, "false")
                ? Routing.KEY
                : Routing.PARTITIONER;
    }

    private boolean isUnset(String name, String neutral) {
        String value = String.valueOf(settings.getOrDefault(name, "")).strip();
        return value.isEmpty() || value.equalsIgnoreCase(neutral);
    }

    /**
     * Returns the settings for a consumer or admin client: the producer settings that are among its {@code names}, plus
     * the settings that neither producer nor consumer knows, which plugins may need.
     */
    private Map<String, Object> sharedWith(Set<String> names) {
        Set<String> ofProducer = ProducerConfig.configNames();
        Set<String> ofConsumer = ConsumerConfig.configNames();
        Map<String, Object> shared = new HashMap<>(settings);
        shared.keySet().removeIf(name -> ofProducer.contains(name) ? !names.contains(name) : ofConsumer.contains(name));
        shared.remove(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG);
        shared.putIfAbsent(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS);
        return shared;
    }
}
