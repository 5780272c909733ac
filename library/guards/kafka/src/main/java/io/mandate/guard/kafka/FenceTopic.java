package io.mandate.guard.kafka;

import io.mandate.election.guard.GuardException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The compacted topic that holds fences and operations, and the settings without which it could lose them. */
record FenceTopic(String name) {
    private static final Pattern LEGAL = Pattern.compile("(?!\\.{1,2}$)[a-zA-Z0-9._-]{1,249}");
    private static final int REPLICAS = 3;
    private static final int COPIES_MIN = 2;

    /** The newest segment is never compacted, and each new leader reads it. */
    private static final int SEGMENT_BYTES = 4 << 20;

    /** Under earlier versions, a delayed commit can end the producer's next transaction halfway (KIP-890). */
    private static final int TRANSACTION_VERSION_MIN = 2;

    /** A broker learns of a new topic a moment after it was created. After so long, the topic counts as missing. */
    private static final Duration PROPAGATION = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(200);

    /**
     * What the cluster says.
     *
     * @param replicas of the fences' partition
     * @param settings of the topic
     */
    record Facts(int brokers, int transactionVersion, int replicas, Map<String, String> settings) {}

    FenceTopic {
        if (!LEGAL.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'" + name + "' is no name of a topic: use 1 to 249 letters, digits, '.', '_' and '-'");
        }
    }

    /** Always the first: a partition chosen by the key's hash would change, and be empty, when partitions are added. */
    TopicPartition partition() {
        return new TopicPartition(name, 0);
    }

    /** Looks first, so that a client without the permission to create may call it too. */
    void createUnlessPresent(Admin admin, Deadline deadline) {
        try {
            verify(admin, deadline);
        } catch (UnknownTopicOrPartitionException missing) {
            create(admin, deadline);
            verify(admin, deadline);
        }
    }

    private void create(Admin admin, Deadline deadline) {
        int replicas = Math.min(REPLICAS, brokers(admin, deadline));
        NewTopic topic = new NewTopic(name, 1, (short) replicas)
                .configs(Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.CLEANUP_POLICY_COMPACT,
                        TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG,
                        "false",
                        TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
                        String.valueOf(Math.min(COPIES_MIN, replicas)),
                        TopicConfig.SEGMENT_BYTES_CONFIG,
                        String.valueOf(SEGMENT_BYTES)));
        try {
            deadline.await(admin.createTopics(List.of(topic)).all());
        } catch (TopicExistsException expected) {
            // Another candidate was faster.
        }
    }

    /**
     * As {@link #verify}, but waits a little for a topic that may be new.
     *
     * @throws UnreadableTopicException if it is missing
     */
    void verifyOnceKnown(Admin admin, Deadline deadline) {
        // Half of the time is left for the last answer, so that the error is not a mere timeout.
        Deadline known =
                Deadline.after(Duration.ofNanos(deadline.remainingNanos() / 2)).atMost(PROPAGATION);
        while (true) {
            try {
                verify(admin, deadline);
                return;
            } catch (UnknownTopicOrPartitionException missing) {
                if (known.hasPassed()) {
                    throw new UnreadableTopicException(
                            "the fence topic " + name + " does not exist",
                            "call createTopic(), or name the right one by fenceTopic(name)");
                }
                known.atMost(PAUSE).sleep();
            }
        }
    }

    /**
     * Asks the cluster, and checks what it says.
     *
     * @throws UnknownTopicOrPartitionException if the broker that was asked does not know the topic
     */
    void verify(Admin admin, Deadline deadline) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
        var features = admin.describeFeatures().featureMetadata();
        var configs = admin.describeConfigs(List.of(resource)).all();
        var topics = admin.describeTopics(List.of(name)).allTopicNames();

        int replicas = Objects.requireNonNull(deadline.await(topics).get(name))
                .partitions()
                .get(0)
                .replicas()
                .size();
        Map<String, String> settings = new HashMap<>();
        Objects.requireNonNull(deadline.await(configs).get(resource))
                .entries()
                .forEach(entry -> settings.put(entry.name(), String.valueOf(entry.value())));
        FinalizedVersionRange version =
                deadline.await(features).finalizedFeatures().get("transaction.version");
        check(new Facts(brokers(admin, deadline), version == null ? 0 : version.maxVersionLevel(), replicas, settings));
    }

    private static int brokers(Admin admin, Deadline deadline) {
        return deadline.await(admin.describeCluster().nodes()).size();
    }

    /** @throws GuardException if a committed fence could be lost, or a transaction be torn */
    void check(Facts facts) {
        require(facts, TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT);
        require(facts, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false");
        int inSync = Integer.parseInt(facts.settings().getOrDefault(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, "1"));
        boolean alone = facts.brokers() == 1 && facts.replicas() == 1;
        if (!alone && Math.min(inSync, facts.replicas()) < COPIES_MIN) {
            throw couldLose("a replication factor of " + facts.replicas() + " and min.insync.replicas=" + inSync
                    + ": raise both to at least " + COPIES_MIN);
        }
        if (facts.transactionVersion() < TRANSACTION_VERSION_MIN) {
            throw new GuardException(
                    "the Kafka cluster has transaction.version " + facts.transactionVersion() + ", with which a delayed"
                            + " request can commit half a transaction: on Kafka 4.0 or later, run kafka-features.sh"
                            + " upgrade --feature transaction.version=" + TRANSACTION_VERSION_MIN,
                    null);
        }
    }

    private void require(Facts facts, String setting, String needed) {
        String value = facts.settings().get(setting);
        if (!needed.equals(value)) {
            throw couldLose(setting + "=" + value + ": set it to " + needed);
        }
    }

    private GuardException couldLose(String why) {
        return new GuardException("the topic " + name + " could lose a fence, because it has " + why, null);
    }
}
