package io.mandate.guard.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.guard.Fence;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A model of the fence topic, in which a reading by the index must find what a reading of everything finds. */
class TopicIndexTest {
    private static final FenceTopic TOPIC = new FenceTopic("fences");
    private static final String ID = "id-of-the-topic";
    private static final int OPERATION_IDS = 150;

    private final NavigableMap<Long, ConsumerRecord<byte[], byte[]>> log = new TreeMap<>();
    private long end;

    private ConsumerRecord<byte[], byte[]> append(ProducerRecord<byte[], byte[]> sent) {
        var record = new ConsumerRecord<>(TOPIC.name(), 0, end, sent.key(), sent.value());
        sent.headers().forEach(record.headers()::add);
        log.put(end++, record);
        return record;
    }

    private TopicIndex latestIndex() {
        return log.descendingMap().values().stream()
                .flatMap(record -> TopicIndex.in(record, ID).stream())
                .findFirst()
                .orElseGet(() -> new TopicIndex(ID));
    }

    private Reading read(String resource, TopicIndex index, int recordsPerFetch) {
        Reading reading = new Reading(TOPIC, resource, index);
        while (reading.position() < end) {
            List<ConsumerRecord<byte[], byte[]>> fetched = log.tailMap(reading.position()).values().stream()
                    .limit(recordsPerFetch)
                    .toList();
            fetched.forEach(reading::add);
            reading.advanceTo(
                    fetched.isEmpty() ? end : fetched.get(fetched.size() - 1).offset() + 1);
        }
        return reading;
    }

    private void compact() {
        Set<ByteBuffer> seen = new HashSet<>();
        log.descendingMap().values().removeIf(record -> !seen.add(ByteBuffer.wrap(record.key())));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aReadingByTheIndexFindsTheSameFenceAndOperations(long seed) {
        Random random = new Random(seed);
        int[] kept = {1 + random.nextInt(5), 100};
        for (int step = 0; step < 400; step++) {
            String resource = "resource-" + random.ints(2, 0, 4).min().orElseThrow();
            Reading reading = read(resource, latestIndex(), 1 + random.nextInt(3));
            ResourceState state = reading.state();
            ResourceState whole = read(resource, new TopicIndex(ID), 1000).state();
            assertThat(state.latest()).as("the fence at step %d", step).isEqualTo(whole.latest());
            assertThat(results(state)).as("the results at step %d", step).isEqualTo(results(whole));

            if (random.nextInt(3) == 0) {
                reading.index().dropOperationsBefore(resource, state.oldestOperationOffset());
                append(reading.index().toRecord(TOPIC.partition()).orElseThrow());
            }
            String id = "id-" + random.nextInt(OPERATION_IDS);
            if (random.nextInt(4) > 0 && state.resultOf(id).isEmpty()) {
                state.recordsOf(id, "step " + step, kept[random.nextInt(2)]).forEach(this::append);
            }
            append(state.recordOf(state.latest().next(new Fence("election", step, 1), "session"), null));
            // Markers and aborted records fill offsets too.
            end += random.nextInt(3) == 0 ? 1 : random.nextInt(1000);
            if (random.nextInt(50) == 0) {
                compact();
            }
        }
    }

    private static List<Optional<String>> results(ResourceState state) {
        List<Optional<String>> results = new ArrayList<>();
        for (int i = 0; i < OPERATION_IDS; i++) {
            results.add(state.resultOf("id-" + i));
        }
        return results;
    }

    private Optional<TopicIndex> stored(String text) {
        return TopicIndex.in(
                new ConsumerRecord<>("fences", 0, 90, "\tindex".getBytes(UTF_8), text.getBytes(UTF_8)), ID);
    }

    @Test
    void theFormatIsALineForEachResource() {
        TopicIndex index = stored("mandate-index 1\n" + ID + "\n90\nidle\t3\t\norders\t88\t10-20 70-88")
                .orElseThrow();

        assertThat(index.rangesOf("orders"))
                .containsExactly(new Extents.Range(10, 20), new Extents.Range(70, 88), new Extents.Range(88, 89));
        assertThat(index.rangesOf("idle")).containsExactly(new Extents.Range(3, 4));
        assertThat(index.rangesOf("new")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "mandate-index 2\n" + ID + "\n90",
                "mandate-index 1\nid-of-the-original\n90",
                "mandate-index 1\n" + ID + "\n91",
                "mandate-index 1\n" + ID + "\n90\norders\t88",
                "mandate-index 1\n" + ID + "\n90\norders\t88\t70-88 10-20",
                "mandate-index 1\n" + ID + "\n90\norders\t88\t70"
            })
    void anIndexOfAnotherTopicOrFormatIsIgnored(String text) {
        assertThat(stored(text)).isEmpty();
    }
}
