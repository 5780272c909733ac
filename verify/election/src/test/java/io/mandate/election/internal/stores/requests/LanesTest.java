package io.mandate.election.internal.stores.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.LoggedLines;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LanesTest {
    private static final long MILLI = 1_000_000;

    private final VirtualTime time = new VirtualTime();
    private final VirtualScheduler process = new VirtualScheduler(time, "process");
    private final QueueingStore store = new QueueingStore(new SimulatedStore(time, 1).client(process));
    private final Lanes lanes = new Lanes(store, process, 2_000, new SplittableRandom(1));

    /** Reads one key after the other. */
    private final class QueueingStore extends ForwardingStore {
        final List<String> asked = new ArrayList<>();
        long nanosPerKey = 5 * MILLI;
        long roundTripNanos;
        long longestQueueNanos;
        boolean refuses;
        boolean silent;
        private long freeAtNanos;

        QueueingStore(LeaseStore inner) {
            super(inner);
        }

        @Override
        public CompletionStage<Optional<Entry>> read(String key) {
            return readAll(List.of(key)).thenApply(found -> found.get(0));
        }

        @Override
        public CompletionStage<List<Optional<Entry>>> readAll(List<String> keys) {
            asked.addAll(keys);
            CompletableFuture<List<Optional<Entry>>> answer = new CompletableFuture<>();
            if (refuses) {
                answer.completeExceptionally(new StoreException("connection refused"));
            } else if (!silent) {
                freeAtNanos = Math.max(freeAtNanos, time.nanos()) + keys.size() * nanosPerKey;
                longestQueueNanos = Math.max(longestQueueNanos, freeAtNanos - time.nanos());
                time.after(
                        freeAtNanos - time.nanos() + roundTripNanos,
                        () -> answer.complete(Collections.nCopies(keys.size(), Optional.empty())));
            }
            return answer;
        }
    }

    private static List<CompletableFuture<Optional<Entry>>> read(LeaseStore lane, String key, int times) {
        return IntStream.range(0, times)
                .mapToObj(i -> lane.read(key).toCompletableFuture())
                .toList();
    }

    @Test
    void aSlowStoreIsKeptBusyAndItsQueueShort() {
        List<CompletableFuture<Optional<Entry>>> reads = read(lanes.campaigns(), "k", 2_000);
        time.runFor(Duration.ofMillis(10_001));
        assertThat(reads).allMatch(read -> read.isDone() && !read.isCompletedExceptionally());
        assertThat(store.longestQueueNanos).isLessThan(667 * MILLI);
    }

    @Test
    void aDistantStoreIsNotTakenForAnOverloadedOne() {
        store.nanosPerKey = 0;
        store.roundTripNanos = 300 * MILLI;
        List<CompletableFuture<Optional<Entry>>> reads = read(lanes.campaigns(), "k", 2_000);
        time.runFor(Duration.ofSeconds(3));
        assertThat(reads).allMatch(CompletableFuture::isDone);
    }

    @Test
    void historiesYieldToCampaignsButDoNotStarve() {
        read(lanes.histories(), "history", 1_000);
        read(lanes.campaigns(), "campaign", 1_000);
        time.runFor(Duration.ofSeconds(11));
        assertThat(store.asked).hasSize(2_000);
        assertThat(Collections.frequency(store.asked.subList(0, store.asked.lastIndexOf("campaign")), "history"))
                .isBetween(1, 50);
    }

    @Test
    void aRequestCanBeWithdrawnUntilItIsSent() {
        List<CompletableFuture<Optional<Entry>>> reads = read(lanes.campaigns(), "k", 100);
        time.runFor(Duration.ofMillis(1));
        assertThat(reads.get(0).cancel(false)).isFalse();
        assertThat(reads.get(99).cancel(false)).isTrue();
        time.runFor(Duration.ofSeconds(1));
        assertThat(store.asked).hasSize(99);
    }

    @Test
    void requestsThatAreNeverAnsweredFailAndBlockNoLaterOnes() {
        store.silent = true;
        List<CompletableFuture<Optional<Entry>>> lost = read(lanes.campaigns(), "k", 2_000);
        time.runFor(Duration.ofSeconds(7));
        assertThat(lost).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(store.asked).hasSizeLessThan(25);

        store.silent = false;
        List<CompletableFuture<Optional<Entry>>> later = read(lanes.campaigns(), "k", 1);
        time.runFor(Duration.ofSeconds(1));
        assertThat(later.get(0)).isCompletedWithValue(Optional.empty());
    }

    @Test
    void aStoreThatIsAwayIsAskedSeldomHoweverManyWantIt() {
        store.refuses = true;
        for (int millis = 0; millis < 10_000; millis++) {
            read(lanes.campaigns(), "k", 1);
            time.runFor(Duration.ofMillis(1));
        }
        assertThat(store.asked).hasSizeBetween(10, 50);
    }

    @Test
    void oneWarningSaysThatTheStoreIsOverloaded() {
        try (LoggedLines log = LoggedLines.of(Lanes.class)) {
            read(lanes.campaigns(), "k", 2_000);
            for (int second = 0; second < 15; second++) {
                time.runFor(Duration.ofSeconds(1));
                lanes.warnIfOverloaded(process.now());
            }
            assertThat(log.of("store-overloaded")).hasSize(1);
        }
    }
}
