package io.mandate.guard.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is refused without a broker. */
class RefusalsTest {
    private static final ByteArraySerializer BYTES = new ByteArraySerializer();

    private final FenceTopic topic = new FenceTopic("fences");
    private final KafkaDraft<byte[], byte[]> draft = new KafkaDraft<>(BYTES, BYTES, topic);

    private static Map<String, String> settings(String inSync, String unclean) {
        return Map.of(
                "cleanup.policy", "compact",
                "min.insync.replicas", inSync,
                "unclean.leader.election.enable", unclean);
    }

    @ParameterizedTest
    @CsvSource({
        "3, 3, 2, true, unclean.leader.election.enable=true: set it to false",
        "3, 3, 1, false, min.insync.replicas=1",
        "1, 3, 1, false, min.insync.replicas=1",
        "3, 1, 2, false, replication factor of 1"
    })
    void settingsThatCouldLoseAFence(int brokers, int replicas, String inSync, String unclean, String message) {
        assertThatThrownBy(() -> topic.check(brokers, replicas, settings(inSync, unclean)))
                .hasMessageContaining(message);
    }

    @Test
    void aClusterThatCouldTearATransaction() {
        assertThatThrownBy(() -> FenceTopic.checkTransactionVersion(1)).hasMessageContaining("transaction.version=2");
    }

    @Test
    void twoCopiesSufficeAndOneOnASingleBrokerAndAServiceMayHideHowItReplicates() {
        assertThatNoException().isThrownBy(() -> {
            topic.check(3, 3, settings("2", "false"));
            topic.check(1, 1, settings("1", "false"));
            topic.check(3, 3, Map.of("cleanup.policy", "compact"));
        });
    }

    @ParameterizedTest
    @CsvSource({"transactional.id, mine", "acks, 1", "enable.idempotence, false"})
    void aProducersSettingThatDefeatsTheGuard(String name, String value) {
        assertThatThrownBy(() -> KafkaGuard.on(Map.of("bootstrap.servers", "127.0.0.1:1", name, value), BYTES, BYTES)
                        .resource("orders")
                        .build())
                .hasMessageContainingAll(name, value, "omit it");
    }

    @Test
    void aBuilderWithMissingOrUnboundedSettings() {
        KafkaGuardBuilder<byte[], byte[]> builder = KafkaGuard.on(Map.of(), BYTES, BYTES);

        assertThatThrownBy(builder::build).hasMessageContaining("resource(name)");
        assertThatThrownBy(() -> builder.resource("orders").build()).hasMessageContaining("bootstrap.servers");
        assertThatThrownBy(() -> builder.resource("a\tb")).hasMessageContaining("control character");
        assertThatThrownBy(() -> builder.fenceTopic("a:b")).hasMessageContaining("no name of a topic");
        assertThatThrownBy(() -> builder.operationsKept(0)).hasMessageContaining("between 1 and");
        assertThatThrownBy(() -> builder.operationTimeout(Duration.ZERO)).hasMessageContaining("between 100 ms");
    }

    @Test
    void aRecordForTheFenceTopicOrBeyondTheLimitOrAfterTheWork() {
        byte[] half = new byte[KafkaDraft.BYTES_MAX / 2];
        draft.send(new ProducerRecord<>("orders", half));

        assertThatThrownBy(() -> draft.send(new ProducerRecord<>("orders", half)))
                .hasMessageContaining("divide it");
        assertThatThrownBy(() -> draft.send(new ProducerRecord<>("fences", new byte[1])))
                .hasMessageContaining("holds the fences");
        draft.end();
        assertThatThrownBy(() -> draft.send(new ProducerRecord<>("orders", new byte[1])))
                .hasMessageContaining("has returned");
        assertThat(draft.records()).hasSize(1);
    }

    @Test
    void aRecordIsCopiedWithAllItsPartsSoThatLaterChangesAreNotSent() {
        byte[] buffer = {1};
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>("orders", 3, 4711L, new byte[] {7}, buffer);
        record.headers().add("trace", new byte[] {9});

        draft.send(record);
        buffer[0] = 2;
        record.headers().remove("trace");

        ProducerRecord<byte[], byte[]> copy = draft.records().get(0);
        assertThat(copy.partition()).isEqualTo(3);
        assertThat(copy.timestamp()).isEqualTo(4711L);
        assertThat(copy.key()).containsExactly(7);
        assertThat(copy.value()).containsExactly(1);
        assertThat(copy.headers().lastHeader("trace").value()).containsExactly(9);
    }
}
