package io.mandate.guard.kafka;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.SEGMENT_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG;

import io.mandate.election.guard.GuardException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Creates the fence topic with the safest settings that the cluster allows. Managed services refuse some settings and
 * some topic policies require them, so each combination is tried in a dry run first.
 *
 * <p>The replication factor is also found by dry runs, because the controller counts restarting brokers, which a client
 * cannot see.
 */
final class TopicCreation {
    private static final int REPLICAS = 3;

    /**
     * The segment sizes to try. They are small because the active segment is never compacted. The second is for
     * services that refuse the first as too small.
     */
    private static final List<String> SEGMENT_BYTES = List.of(String.valueOf(4 << 20), String.valueOf(64 << 20));

    private final FenceTopic topic;
    private final String transactionalId;
    private final Admin admin;
    private final Deadline deadline;

    /** The replication factor and settings that a topic would have if it were created. */
    private record Shape(int replicas, Map<String, String> settings) {}

    TopicCreation(FenceTopic topic, String transactionalId, Admin admin, Deadline deadline) {
        this.topic = topic;
        this.transactionalId = transactionalId;
        this.admin = admin;
        this.deadline = deadline;
    }

    /**
     * Creates the topic if it is missing. It checks first, so that a client without permission to create topics can
     * call it too.
     */
    void createUnlessPresent() {
        try {
            topic.verify(admin, deadline);
            return;
        } catch (UnknownTopicOrPartitionException missing) {
            create();
        } catch (GuardException unsafe) {
            if (!configureIfUnused()) {
                throw unsafe;
            }
            throw new TimeoutException("the brokers do not know the new settings of " + topic.name() + " yet");
        }
        topic.verify(admin, deadline);
    }

    private void create() {
        try {
            NewTopic best = choose();
            if (best.replicationFactor() < REPLICAS) {
                awaitCoordinator();
                best = choose();
            }
            deadline.await(admin.createTopics(List.of(best)).all());
        } catch (TopicExistsException expected) {
            // Another candidate has created the topic meanwhile.
        }
    }

    /**
     * Waits for a transaction coordinator. A new cluster has none until enough brokers for its internal topics have
     * started.
     */
    private void awaitCoordinator() {
        try {
            deadline.await(admin.describeTransactions(List.of(transactionalId)).all());
        } catch (TransactionalIdNotFoundException | AuthorizationException | UnsupportedVersionException answered) {
            // A coordinator has answered, or this client cannot ask for one.
        } catch (TimeoutException none) {
            throw new BlockedException(
                    "the cluster has fewer than " + REPLICAS + " brokers, and no coordinator of transactions",
                    "start its other brokers, or lower its transaction.state.log.replication.factor");
        }
    }

    private NewTopic choose() {
        Shape usual = new Shape(1, Map.of());
        try {
            usual = dryRun(new NewTopic(topic.name(), Optional.of(1), Optional.empty())
                    .configs(Map.of(CLEANUP_POLICY_CONFIG, CLEANUP_POLICY_COMPACT)));
        } catch (ApiException failed) {
            requireRefusal(failed);
        }
        RuntimeException reason = null;
        for (int replicas = Math.max(REPLICAS, usual.replicas()); replicas > 0; replicas--) {
            for (Map<String, String> settings : combinations(inSync(usual.settings(), replicas))) {
                NewTopic candidate = new NewTopic(topic.name(), 1, (short) replicas).configs(settings);
                try {
                    Shape shape = dryRun(candidate);
                    topic.check(brokers(), shape.replicas(), shape.settings());
                    return candidate;
                } catch (InvalidReplicationFactorException tooMany) {
                    break;
                } catch (ApiException failed) {
                    requireRefusal(failed);
                    reason = reason == null ? failed : reason;
                } catch (GuardException unsafe) {
                    reason = reason == null ? unsafe : reason;
                }
            }
        }
        throw reason == null
                ? new TimeoutException("the cluster has no broker for a new topic")
                : new BlockedException(
                        "the cluster allows no safe settings (" + reason.getMessage() + ")",
                        "create it yourself, with the settings that docs/library/guards/kafka.md lists");
    }

    private static void requireRefusal(ApiException failed) {
        boolean refusal = failed instanceof PolicyViolationException
                || failed instanceof InvalidRequestException
                || failed instanceof InvalidReplicationFactorException
                // Compare the exact class, because authorization failures are a subclass in some clients.
                || failed.getClass() == InvalidConfigurationException.class;
        if (!refusal) {
            throw failed;
        }
    }

    /**
     * Returns the value for {@code min.insync.replicas}: two, or more if the cluster's default is larger and writes can
     * still go on after the loss of one replica. It never exceeds the number of replicas.
     */
    private static int inSync(Map<String, String> defaults, int replicas) {
        int usual = Integer.parseInt(defaults.getOrDefault(MIN_IN_SYNC_REPLICAS_CONFIG, "1"));
        return Math.min(replicas, Math.max(FenceTopic.COPIES_MIN, Math.min(usual, replicas - 1)));
    }

    /**
     * Returns the combinations of topic settings to try. The most explicit comes first, because a topic's own settings
     * outlast a change of the brokers' defaults.
     */
    private static List<Map<String, String>> combinations(int inSync) {
        List<Map<String, String>> all = List.of(Map.of(CLEANUP_POLICY_CONFIG, CLEANUP_POLICY_COMPACT));
        all = withAndWithout(all, MIN_IN_SYNC_REPLICAS_CONFIG, List.of(String.valueOf(inSync)));
        all = withAndWithout(all, UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, List.of("false"));
        return withAndWithout(all, SEGMENT_BYTES_CONFIG, SEGMENT_BYTES);
    }

    private static List<Map<String, String>> withAndWithout(
            List<Map<String, String>> bases, String name, List<String> values) {
        List<Map<String, String>> all = new ArrayList<>();
        for (Map<String, String> base : bases) {
            for (String value : values) {
                Map<String, String> with = new HashMap<>(base);
                with.put(name, value);
                all.add(with);
            }
            all.add(base);
        }
        return all;
    }

    private Shape dryRun(NewTopic candidate) {
        var result = admin.createTopics(List.of(candidate), new CreateTopicsOptions().validateOnly(true));
        deadline.await(result.all());
        try {
            return new Shape(
                    deadline.await(result.replicationFactor(topic.name())),
                    FenceTopic.valuesOf(deadline.await(result.config(topic.name()))));
        } catch (UnsupportedVersionException notReported) {
            return new Shape(candidate.replicationFactor(), candidate.configs());
        }
    }

    private int brokers() {
        return deadline.await(admin.describeCluster().nodes()).size();
    }

    /**
     * Configures a topic that has neither records nor settings of its own. A broker creates such a topic by itself when
     * an idle producer asks for one that has been deleted.
     */
    private boolean configureIfUnused() {
        var config = admin.describeConfigs(List.of(topic.resource())).all();
        var end = admin.listOffsets(Map.of(topic.partition(), OffsetSpec.latest()));
        var described = admin.describeTopics(List.of(topic.name())).allTopicNames();
        boolean configured = deadline.await(config).values().stream()
                .flatMap(settings -> settings.entries().stream())
                .anyMatch(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
        if (configured || deadline.await(end.partitionResult(topic.partition())).offset() > 0) {
            return false;
        }
        int replicas = FenceTopic.replicasOf(
                deadline.await(described).values().iterator().next());
        Map<String, String> settings = combinations(inSync(Map.of(), replicas)).getFirst();
        try {
            topic.check(brokers(), replicas, settings);
            List<AlterConfigOp> changes = settings.entrySet().stream()
                    .map(each -> new AlterConfigOp(
                            new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                    .toList();
            deadline.await(admin.incrementalAlterConfigs(Map.of(topic.resource(), changes))
                    .all());
            return true;
        } catch (GuardException | AuthorizationException | PolicyViolationException refused) {
            return false;
        }
    }
}
