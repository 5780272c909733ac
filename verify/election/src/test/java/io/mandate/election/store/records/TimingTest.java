package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.internal.stores.requests.Lanes;
import io.mandate.election.store.CasResult;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How soon a leader is replaced on emulated leases, and how slow their store may be. In virtual time. */
class TimingTest {
    private final VirtualTime time = new VirtualTime();
    private long latencyNanos = 5_000_000;
    private final InMemoryCasStore records = new InMemoryCasStore(answer -> time.after(latencyNanos, answer));
    private final List<VirtualScheduler> processes = new ArrayList<>();
    private final List<CompletableFuture<Leadership>> leads = new ArrayList<>();

    private void campaign(Duration ttl) {
        int number = processes.size();
        VirtualScheduler process = new VirtualScheduler(time, "process-" + number);
        processes.add(process);
        leads.add(process.election(process.emulatedLeases(records.connect(), 0.01, number), number)
                .name("billing")
                .candidate("process-" + number)
                .ttl(ttl)
                .executor(new VirtualExecutor(process))
                .join()
                .lead());
    }

    /** Leaders fall silent at any moment between two renewals. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 15, 60})
    void aSilentLeaderIsReplacedWithinOneAndAFifthTtls(int ttlSeconds) {
        Duration ttl = Duration.ofSeconds(ttlSeconds);
        SplittableRandom random = new SplittableRandom(ttlSeconds);
        DoubleSummaryStatistics ttls = new DoubleSummaryStatistics();
        campaign(ttl);
        time.runFor(ttl);
        campaign(ttl);
        time.runFor(ttl);
        for (int leader = 0; leader < 100; leader++) {
            campaign(ttl);
            time.runFor(ttl.plusNanos(random.nextLong(6 * ttl.toNanos())));
            assertThat(leads.get(leader + 1)).isNotDone();
            Term term = leads.get(leader).join().term();
            long heldNanos = term.remaining().toNanos();
            processes.get(leader).kill();
            long silentNanos = time.nanos();

            assertThat(time.runUntil(leads.get(leader + 1)::isDone, ttl.multipliedBy(3)))
                    .isTrue();

            assertThat(time.nanos() - silentNanos)
                    .as("not before the old term is over")
                    .isGreaterThan(heldNanos);
            ttls.accept((double) (time.nanos() - silentNanos) / ttl.toNanos());
        }
        System.out.println("TTLs without a leader, TTL " + ttlSeconds + " s: " + ttls);
        assertThat(ttls.getMax()).isLessThan(1.2);
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 1_500, 2_400, 2_700, 3_000})
    void anElectionBeginsAndGoesOnWhereEachAnswerIsSlow(int latencyMillis) {
        latencyNanos = latencyMillis * 1_000_000L;
        campaign(Duration.ofSeconds(10));
        campaign(Duration.ofSeconds(10));
        assertThat(time.runUntil(() -> leads.stream().anyMatch(CompletableFuture::isDone), Duration.ofMinutes(3)))
                .isTrue();
        System.out.println("a leader after " + time.nanos() / 1_000_000 + " ms, answers in " + latencyMillis + " ms");

        time.runFor(Duration.ofMinutes(10));

        assertThat(leads)
                .filteredOn(CompletableFuture::isDone)
                .singleElement()
                .satisfies(lead -> assertThat(lead.join().term().remaining()).isPositive());
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 2_400, 2_700, 3_250})
    void aTermOutlastsAStoreThatBecomesSlow(int latencyMillis) {
        campaign(Duration.ofSeconds(10));
        time.runFor(Duration.ofSeconds(5));
        campaign(Duration.ofSeconds(10));
        time.runFor(Duration.ofSeconds(30));

        latencyNanos = latencyMillis * 1_000_000L;
        time.runFor(Duration.ofMinutes(10));

        assertThat(leads.get(0).join().term().remaining()).isPositive();
        assertThat(leads.get(1)).isNotDone();
    }

    /** A write of a key takes a read and a write, and the first one follows the three requests of the probe. */
    @Test
    void theFirstSlowWriteOfAKeyIsWaitedFor() {
        latencyNanos = 600_000_000;
        VirtualScheduler process = new VirtualScheduler(time, "process");
        Lanes lanes =
                new Lanes(process.emulatedLeases(records.connect(), 0.01, 0), process, 10_000, new SplittableRandom(0));

        CompletableFuture<CasResult> written =
                lanes.campaigns().compareAndSet("e/k", 0, "v", 0).toCompletableFuture();
        time.runFor(Duration.ofSeconds(10));

        assertThat(written).isCompletedWithValueMatching(CasResult.Written.class::isInstance);
    }
}
