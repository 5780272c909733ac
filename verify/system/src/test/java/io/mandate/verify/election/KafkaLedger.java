package io.mandate.verify.election;

import io.mandate.demo.Ledger;
import io.mandate.election.Term;
import io.mandate.guard.kafka.KafkaGuard;
import io.mandate.testkit.Eventually;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A ledger in a topic: each record has the whole text, and the last one that is committed counts. */
final class KafkaLedger implements Ledger, AutoCloseable {
    private final TopicPartition partition;
    private final boolean guarded;
    private final KafkaGuard<String, String> guard;
    private final Producer<String, String> plain;
    private final Consumer<String, String> committed;

    /** Knows where the topic ends, while the other consumer knows only the first open transaction. */
    private final Consumer<String, String> uncommitted;

    private String text = "";

    /** Opens the topic of {@code kafka://HOST:PORT/TOPIC}. */
    KafkaLedger(URI place, boolean guarded) {
        Map<String, Object> settings = Map.of("bootstrap.servers", place.getAuthority());
        this.partition = new TopicPartition(place.getPath().substring(1), 0);
        this.guarded = guarded;
        this.plain = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        this.guard = KafkaGuard.on(settings, new StringSerializer(), new StringSerializer())
                .resource(partition.topic())
                .build();
        guard.createTopic();
        plain.partitionsFor(partition.topic());
        this.committed = consumer(settings, "read_committed");
        this.uncommitted = consumer(settings, "read_uncommitted");
        committed.assign(List.of(partition));
        committed.seekToBeginning(List.of(partition));
    }

    private static Consumer<String, String> consumer(Map<String, Object> connection, String isolation) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.put("isolation.level", isolation);
        settings.put("fetch.max.wait.ms", 20);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    @Override
    public Snapshot read() {
        long end = uncommitted.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
        Eventually.eventually("the topic is read to its end", () -> {
            committed.poll(Duration.ofMillis(20)).forEach(record -> text = record.value());
            return committed.position(partition) >= end;
        });
        return new Snapshot(text, "");
    }

    @Override
    public boolean append(Term term, Snapshot seen, String line) throws ExecutionException, InterruptedException {
        ProducerRecord<String, String> record = new ProducerRecord<>(partition.topic(), 0, "", seen.with(line));
        if (!guarded) {
            return plain.send(record).get().hasOffset();
        }
        return guard.update(term, draft -> {
            boolean isUnchanged = read().equals(seen);
            if (isUnchanged) {
                draft.send(record);
            }
            return isUnchanged;
        });
    }

    @Override
    public void close() {
        guard.close();
        plain.close();
        committed.close();
        uncommitted.close();
    }
}
