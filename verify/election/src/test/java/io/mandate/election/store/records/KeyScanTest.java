package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.stores.emulation.EmulationAccess;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyScanTest {
    /** Serves a number of records in each second, and refuses a batch that exceeds it. */
    private final class Throttled extends MemoryRecords {
        long perSecond = Long.MAX_VALUE;
        boolean mayList = true;
        private long second;
        private long served;

        @Override
        public CompletionStage<Set<String>> existing(String prefix) {
            return mayList ? super.existing(prefix) : CompletableFuture.failedStage(new StoreException("forbidden"));
        }

        @Override
        public CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
            long now = time.nanos() / 1_000_000_000;
            served = now == second ? served : 0;
            second = now;
            if (served + names.size() > perSecond) {
                return CompletableFuture.failedStage(new StoreException("throttled"));
            }
            served += names.size();
            return super.readAll(names);
        }
    }

    private final VirtualTime time = new VirtualTime();
    private final Throttled records = new Throttled();
    private final LeaseStore store = EmulationAccess.of(
            new EmulationAccess.Parts(records, new VirtualScheduler(time, "mover"), 0.01, new SplittableRandom(1)));
    private long readBefore;

    @BeforeEach
    void writeKeys() {
        List.of("order/1/a", "order/2/a", "other/a").forEach(key -> store.compareAndSet(key, 0, "", 0));
        time.runFor(Duration.ofSeconds(1));
        readBefore = records.traffic().recordsRead();
    }

    private CompletableFuture<List<Entry>> scanFor(Duration duration) {
        CompletableFuture<List<Entry>> found = store.scan(List.of("order/")).toCompletableFuture();
        time.runFor(duration);
        return found;
    }

    private long recordsRead() {
        return records.traffic().recordsRead() - readBefore;
    }

    private static void assertBothOrders(CompletableFuture<List<Entry>> found) {
        assertThat(found.getNow(List.of())).extracting(Entry::key).containsExactlyInAnyOrder("order/1/a", "order/2/a");
    }

    @Test
    void onlyTheListedRecordsAreRead() {
        assertBothOrders(scanFor(Duration.ofSeconds(1)));

        assertThat(recordsRead()).isLessThan(10);
    }

    @Test
    void aStoreThatThrottlesAndForbidsTheListIsReadOnceInSmallerBatches() {
        records.mayList = false;
        records.perSecond = 60;

        assertBothOrders(scanFor(Duration.ofMinutes(20)));

        assertThat(recordsRead()).isEqualTo(KeysRecord.RECORDS);
    }

    @Test
    void aCancelledScanReadsNoFurtherRecord() {
        records.mayList = false;
        records.perSecond = 60;
        scanFor(Duration.ofSeconds(10)).cancel(false);
        long untilThen = recordsRead();

        time.runFor(Duration.ofSeconds(10));

        assertThat(recordsRead()).isPositive().isEqualTo(untilThen);
    }
}
