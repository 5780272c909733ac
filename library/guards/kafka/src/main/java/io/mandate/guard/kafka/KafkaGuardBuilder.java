package io.mandate.guard.kafka;

import io.mandate.election.guard.Guard;
import io.mandate.election.guard.NestedWrites;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A builder for a {@link KafkaGuard}. Only {@link #resource} is required. This class is not thread-safe.
 *
 * @param <K> the type of the records' keys
 * @param <V> the type of the records' values
 * @apiNote For applications.
 */
public final class KafkaGuardBuilder<K, V> {
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    /** The limit of remembered operations. The guard holds them all in memory, and each new leader reads them. */
    private static final int OPERATIONS_MAX = 1_000_000;

    private final Map<String, Object> settings;
    private final Serializer<K> keys;
    private final Serializer<V> values;

    private @Nullable String resource;
    private FenceTopic topic = new FenceTopic("mandate-fences");
    private Duration timeout = Duration.ofMinutes(1);
    private int operationsKept = 10_000;

    KafkaGuardBuilder(Map<String, Object> settings, Serializer<K> keys, Serializer<V> values) {
        this.settings = settings;
        this.keys = keys;
        this.values = values;
    }

    /**
     * Sets the name of the resource, which stands for everything that the leaders of one election write. The name is
     * required, and must be the same for all candidates.
     *
     * @param name a name that {@link Guard#requireName} accepts
     */
    public KafkaGuardBuilder<K, V> resource(String name) {
        Guard.requireName("resource", name);
        this.resource = name;
        return this;
    }

    /**
     * Sets the topic that holds fences and completed operations; the default is {@code mandate-fences}. Several
     * resources may share a topic, but all candidates must use the same topic for a resource. The guard's
     * {@code transactional.id} is {@code topic:resource}.
     */
    public KafkaGuardBuilder<K, V> fenceTopic(String name) {
        this.topic = new FenceTopic(name);
        return this;
    }

    /**
     * Sets how long a call keeps retrying. A call can take up to three times as long, because the transaction of its
     * last attempt, and finding the outcome of a failed commit, each have the same timeout again.
     *
     * @param timeout from 100 ms to 1 hour; the default is 1 minute
     */
    public KafkaGuardBuilder<K, V> operationTimeout(Duration timeout) {
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "the operation timeout is " + timeout + ": choose one between 100 ms and 1 hour");
        }
        this.timeout = timeout;
        return this;
    }

    /**
     * Sets how many of the resource's most recent operations the guard remembers. An operation that has been forgotten
     * runs again if it is repeated. Operations recorded by a guard with a different count are counted separately.
     *
     * @param count from 1 to 1,000,000; the default is 10,000
     */
    public KafkaGuardBuilder<K, V> operationsKept(int count) {
        if (count < 1 || count > OPERATIONS_MAX) {
            throw new IllegalArgumentException(
                    "the number of operations to keep is " + count + ": choose one between 1 and " + OPERATIONS_MAX);
        }
        this.operationsKept = count;
        return this;
    }

    /**
     * Returns a new guard, which connects to Kafka when it is first used.
     *
     * @throws IllegalStateException if no resource was set, or kafka-clients is older than 4.0
     * @throws IllegalArgumentException if a producer setting would make the guard unsafe
     */
    public KafkaGuard<K, V> build() {
        return build(clients -> clients);
    }

    KafkaGuard<K, V> build(UnaryOperator<Clients> decorate) {
        if (resource == null) {
            throw new IllegalStateException("the guard has no resource: call resource(name)");
        }
        FenceTopic fences = topic;
        String transactionalId = fences.name() + ":" + resource;
        Clients clients = decorate.apply(new ConfiguredClients(settings, transactionalId));
        String cluster = String.valueOf(settings.get(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG));
        return new KafkaGuard<>(
                clients,
                fences,
                resource,
                timeout,
                operationsKept,
                () -> new KafkaDraft<>(keys, values, fences),
                new NestedWrites(List.of(cluster, transactionalId), resource));
    }
}
