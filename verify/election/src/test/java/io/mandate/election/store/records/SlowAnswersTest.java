package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.records.CasStore.VersionedRecord;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The timeout of a request is that of the adapter. */
class SlowAnswersTest {
    private final VirtualTime time = new VirtualTime();
    private final CompletableFuture<VersionedRecord> ofAdapter = new CompletableFuture<>();

    private final class Slow implements CasStore {
        @Override
        public CasGuarantees guarantees() {
            return CasGuarantees.of("a slow store", true);
        }

        @Override
        public CompletionStage<VersionedRecord> read(String name) {
            return ofAdapter;
        }

        @Override
        public CompletionStage<Optional<String>> compareAndSet(
                String name, String expectedVersion, String content, String summary) {
            throw new AssertionError("nothing is written");
        }

        @Override
        public void close() {}
    }

    private CompletableFuture<VersionedRecord> read() {
        return new Records(new Slow(), new VirtualScheduler(time, "process")).read("keys/1");
    }

    @Test
    void anAnswerWithinTheLongestTimeoutArrives() {
        CompletableFuture<VersionedRecord> answer = read();

        time.runFor(Duration.ofSeconds(60));
        ofAdapter.complete(VersionedRecord.ABSENT);
        time.runFor(Duration.ofSeconds(1));

        assertThat(answer).isCompletedWithValue(VersionedRecord.ABSENT);
    }

    @Test
    void aRequestEndsEvenIfTheAdapterHasNoLimit() {
        CompletableFuture<VersionedRecord> answer = read();

        time.runFor(Duration.ofMinutes(3));

        assertThat(answer).isCompletedExceptionally();
    }
}
