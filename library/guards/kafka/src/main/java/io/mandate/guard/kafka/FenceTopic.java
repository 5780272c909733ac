package io.mandate.guard.kafka;

import static io.mandate.guard.kafka.GuardLog.LOG;

import io.mandate.election.guard.GuardException;
import io.mandate.election.spi.retry.LogText;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The compacted Kafka topic in which guards store each resource's fence and completed operations. This class rejects
 * topic settings that could lose a committed record, and a cluster's transaction version that could commit half a
 * transaction. It accepts replication settings that the cluster does not show, and a single replica in a cluster of one
 * broker.
 */
final class FenceTopic {
    private static final Pattern LEGAL = Pattern.compile("(?!\\.{1,2}$)[a-zA-Z0-9._-]{1,249}");
    private static final String TRANSACTION_LOG = "__transaction_state";

    static final int COPIES_MIN = 2;

    /**
     * The lowest safe {@code transaction.version}. Under earlier versions, a delayed commit can end the producer's next
     * transaction halfway (KIP-890).
     */
    private static final int TRANSACTION_VERSION_MIN = 2;

    /**
     * How long to wait before a topic counts as missing. A broker learns of a new topic a moment after its creation.
     */
    private static final Duration PROPAGATION = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final String name;
    private final AtomicBoolean advised = new AtomicBoolean();

    FenceTopic(String name) {
        if (!LEGAL.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'" + name + "' is no name of a topic: use 1 to 249 letters, digits, '.', '_' and '-'");
        }
        this.name = name;
    }

    String name() {
        return name;
    }

    /** Returns partition 0, the only one in use. A partition chosen by hash would change when partitions are added. */
    TopicPartition partition() {
        return new TopicPartition(name, 0);
    }

    ConfigResource resource() {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    /**
     * As {@link #verify}, but waits a little for a topic that may be new.
     *
     * @throws BlockedException if it is missing
     */
    String verifyOnceKnown(Admin admin, Deadline deadline) {
        // Wait for half of the time at most, so that the last request can finish and the error is not a mere timeout.
        Deadline known = Deadline.after(deadline.remaining().dividedBy(2)).atMost(PROPAGATION);
        while (true) {
            try {
                return verify(admin, deadline);
            } catch (UnknownTopicOrPartitionException missing) {
                if (known.hasPassed()) {
                    throw new BlockedException(
                            "the fence topic " + name + " does not exist",
                            "call createTopic(), or name the right one by fenceTopic(name)");
                }
                known.atMost(PAUSE).sleep();
            }
        }
    }

    /**
     * Checks that the settings of the topic and of the cluster are safe, and returns the topic's id.
     *
     * @throws UnknownTopicOrPartitionException if the broker that was asked does not know the topic
     */
    String verify(Admin admin, Deadline deadline) {
        var features = admin.describeFeatures().featureMetadata();
        var configs = admin.describeConfigs(List.of(resource())).all();
        var topics = admin.describeTopics(List.of(name)).allTopicNames();
        var nodes = admin.describeCluster().nodes();

        TopicDescription topic = Objects.requireNonNull(deadline.await(topics).get(name));
        Map<String, String> settings =
                valuesOf(Objects.requireNonNull(deadline.await(configs).get(resource())));
        int brokers = deadline.await(nodes).size();
        check(brokers, replicasOf(topic), settings);
        FinalizedVersionRange version =
                deadline.await(features).finalizedFeatures().get("transaction.version");
        checkTransactionVersion(version == null ? 0 : version.maxVersionLevel());
        if (brokers > 1 && !advised.getAndSet(true)) {
            advise(admin, brokers, replicasOf(topic), settings);
        }
        return String.valueOf(topic.topicId());
    }

    static int replicasOf(TopicDescription topic) {
        return topic.partitions().getFirst().replicas().size();
    }

    /** Returns a topic's settings, except those whose values the cluster hides. */
    static Map<String, String> valuesOf(Config config) {
        Map<String, String> settings = new HashMap<>();
        config.entries().stream()
                .filter(entry -> entry.value() != null)
                .forEach(entry -> settings.put(entry.name(), entry.value()));
        return settings;
    }

    /**
     * Checks that a topic's settings are safe. Missing replication settings count as safe, because some managed
     * services neither show nor offer them.
     *
     * @throws GuardException if a committed fence could be lost
     */
    void check(int brokers, int replicas, Map<String, String> settings) {
        String policy = settings.get(TopicConfig.CLEANUP_POLICY_CONFIG);
        if (!TopicConfig.CLEANUP_POLICY_COMPACT.equals(policy)) {
            throw couldLose("cleanup.policy=" + policy + ": set it to compact, or, if the topic is empty, delete it and"
                    + " call createTopic()");
        }
        if (Boolean.parseBoolean(settings.get(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG))) {
            throw couldLose("unclean.leader.election.enable=true: set it to false");
        }
        int inSync = inSync(settings);
        boolean alone = brokers == 1 && replicas == 1;
        if (!alone && Math.min(inSync, replicas) < COPIES_MIN) {
            throw couldLose("a replication factor of " + replicas + " and min.insync.replicas=" + inSync
                    + ": raise both to at least " + COPIES_MIN);
        }
    }

    private static int inSync(Map<String, String> settings) {
        String value = settings.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
        return value == null ? COPIES_MIN : Integer.parseInt(value);
    }

    /**
     * Checks that the cluster's transaction version is safe.
     *
     * @throws GuardException if a delayed request could commit half a transaction
     */
    static void checkTransactionVersion(int version) {
        if (version < TRANSACTION_VERSION_MIN) {
            throw new GuardException(
                    "the Kafka cluster has transaction.version " + version + ", with which a delayed request can commit"
                            + " half a transaction: on Kafka 4.0 or later, run kafka-features.sh upgrade --feature"
                            + " transaction.version=" + TRANSACTION_VERSION_MIN,
                    null);
        }
    }

    /**
     * Warns if the fence topic or Kafka's transaction log has too few replicas to survive the loss of a broker. The
     * transaction log is checked only if the guard is allowed to see it.
     */
    private void advise(Admin admin, int brokers, int replicas, Map<String, String> settings) {
        if (replicas <= inSync(settings) && replicas < brokers) {
            warn(name, "the topic has no replica to spare, so all writes stop while one of its brokers is away");
        }
        admin.describeTopics(List.of(TRANSACTION_LOG)).allTopicNames().thenApply(topics -> {
            if (topics.values().stream().anyMatch(log -> replicasOf(log) < COPIES_MIN)) {
                warn(TRANSACTION_LOG, "the topic has one replica, so losing one disk can half-commit transactions");
            }
            return topics;
        });
    }

    private static void warn(String topic, String cause) {
        LOG.warn(
                "kafka-too-few-replicas topic={} cause=\"{}\" remedy=\"add one by kafka-reassign-partitions.sh\"",
                LogText.word(topic),
                cause);
    }

    private GuardException couldLose(String why) {
        return new GuardException("the topic " + name + " could lose a fence, because it has " + why, null);
    }
}
