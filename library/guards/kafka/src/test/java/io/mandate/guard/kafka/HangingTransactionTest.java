package io.mandate.guard.kafka;

import static io.mandate.guard.kafka.Cluster.await;
import static io.mandate.guard.kafka.Resource.term;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.GuardException;
import io.mandate.fixtures.KafkaBroker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Provokes KAFKA-20734: a partition's only broker is away while the coordinator, on another one, ends a transaction.
 */
@Tag("long")
class HangingTransactionTest {
    private static final String TOPIC = "away";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final String ID = "earlier";

    private final Cluster cluster = new Cluster();
    private final KafkaBroker second = cluster.broker.startAnother(2);
    private final Resource resource = new Resource(cluster);

    @BeforeEach
    void createTheTopicOnTheSecondBroker() {
        eventually(
                "both brokers are known",
                () -> await(cluster.admin.describeCluster().nodes()).size() == 2);
        NewTopic topic = new NewTopic(TOPIC, Map.of(0, List.of(2)))
                .configs(Map.of("cleanup.policy", "compact", "min.insync.replicas", "2"));
        await(cluster.admin.createTopics(List.of(topic)).all());
    }

    @AfterEach
    void closeAll() throws IOException {
        try (cluster;
                second) {
            resource.close();
        }
    }

    private TopicPartitionInfo partition() {
        var topics = await(cluster.admin.describeTopics(List.of(TOPIC)).allTopicNames());
        return Objects.requireNonNull(topics.get(TOPIC)).partitions().get(0);
    }

    private boolean hasLeader() {
        var leader = partition().leader();
        return leader != null && !leader.isEmpty();
    }

    /** Writes to the partition and to the entries, and ends the transaction while the partition has no leader. */
    private void loseMarker(TransactionState outcome) throws Exception {
        try (KafkaProducer<String, String> producer = cluster.initialised(ID)) {
            producer.beginTransaction();
            await(producer.send(new ProducerRecord<>(TOPIC, "key", "unmarked")));
            await(producer.send(resource.entry("marked")));
            second.stop();
            eventually("the partition has no leader", () -> !hasLeader());
            if (outcome == TransactionState.COMPLETE_COMMIT) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }
        }
        eventually(
                "the coordinator has skipped the partition",
                () -> await(cluster.admin.describeTransactions(List.of(ID)).description(ID))
                                .state()
                        == outcome);
        second.startAgain();
        eventually("the partition has a leader", this::hasLeader);
    }

    /** The guard refuses a topic with one replica among several brokers. */
    private void replicate() {
        var both = Optional.of(new NewPartitionReassignment(List.of(2, 1)));
        await(cluster.admin.alterPartitionReassignments(Map.of(PARTITION, both)).all());
        eventually("both replicas are in sync", () -> partition().isr().size() == 2);
    }

    @Test
    void theGuardNamesAHangingTransactionAndWritesAfterItsAbort() throws Exception {
        loseMarker(TransactionState.COMPLETE_COMMIT);
        replicate();
        ProducerState hanging = await(
                        cluster.admin.describeProducers(List.of(PARTITION)).partitionResult(PARTITION))
                .activeProducers()
                .get(0);
        KafkaGuard<String, String> guard = resource.open(resource.builder().fenceTopic(TOPIC));

        assertThatThrownBy(() -> guard.update(term(2), resource.sending("refused")))
                .isExactlyInstanceOf(GuardException.class)
                .hasMessageContainingAll(
                        "nothing was written",
                        "producer " + hanging.producerId() + " at offset 0 of the fence topic away hangs",
                        "'" + ID + "'",
                        "abort --topic away --partition 0 --start-offset 0");

        var abort = new AbortTransactionSpec(PARTITION, hanging.producerId(), (short) hanging.producerEpoch(), 0);
        await(cluster.admin.abortTransaction(abort).all());
        guard.update(term(2), resource.sending("written"));

        assertThat(resource.entries()).containsExactly("marked", "written");
        assertThat(cluster.committed(TOPIC, "key"))
                .as("the abort has torn a committed transaction")
                .isEmpty();
    }

    /** The manual warns of this, and no client can prevent it. */
    @Test
    void kafkaCommitsAbortedRecordsWithoutAMarkerAlongWithTheNextTransactionOfTheirId() throws Exception {
        loseMarker(TransactionState.COMPLETE_ABORT);

        try (KafkaProducer<String, String> next = cluster.initialised(ID)) {
            next.beginTransaction();
            await(next.send(new ProducerRecord<>(TOPIC, "key", "next")));
            next.commitTransaction();
        }

        assertThat(resource.entries()).isEmpty();
        assertThat(cluster.committed(TOPIC, "key")).containsExactly("unmarked", "next");
    }
}
