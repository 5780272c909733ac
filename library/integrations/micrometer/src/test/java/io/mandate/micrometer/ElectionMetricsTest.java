package io.mandate.micrometer;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Leadership;
import io.mandate.election.Schedule;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ElectionMetricsTest {
    private final InMemoryStore store = SimulatedStore.inMemory();
    private final ElectionRuntime runtime = ElectionRuntime.create();
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final ElectionMetrics metrics = new ElectionMetrics(runtime);

    @BeforeEach
    void bind() {
        metrics.bindTo(registry);
    }

    @AfterEach
    void close() {
        runtime.close();
        store.close();
    }

    private ElectionBuilder named(String name) {
        return Election.on(store).runtime(runtime).name(name);
    }

    /** The value of gauges, and the count of the others. */
    private double sum(String meter, String... tags) {
        return registry.find("mandate.client." + meter).tags(tags).meters().stream()
                .mapToDouble(found -> found.measure().iterator().next().getValue())
                .sum();
    }

    private void await(int expected, String meter, String... tags) {
        eventually(meter + " is " + expected, () -> sum(meter, tags), sum -> sum == expected);
    }

    @Test
    void thePartitionsOfAJobShareItsMetersAndHaveGaugesOfTheirOwn() {
        LeaderSchedule bill = named("shop")
                .join()
                .schedule(Schedule.fixedDelay(Duration.ofDays(1)))
                .initialDelay(Duration.ZERO)
                .name("bill")
                .partitions(3)
                .startRuns(run -> {
                    if (run.job().equals("bill~1of3")) {
                        throw new IOException("no route");
                    }
                });

        await(2, "job.runs", "name", "bill", "result", "succeeded");
        await(1, "job.partition.failed", "name", "bill", "partition", "1of3");
        await(3, "terms.held", "kind", "partition", "name", "shop/jobs/bill");
        assertThat(registry.find("mandate.client.job.paused").gauges()).hasSize(1);
        assertThat(sum("job.partition.failed")).isOne();

        bill.close();
        eventually(
                "the gauges are gone",
                () -> registry.find("mandate.client.job.partition.slot").gauge() == null
                        && registry.find("mandate.client.job.paused").gauge() == null);
    }

    @Test
    void metersThatAreBoundAfterOthersWereClosedCountTheTermsThatAreHeld() {
        Election election = named("billing").join();
        election.lead().join().close();
        await(1, "terms.ended");
        metrics.close();
        new ElectionMetrics(runtime).bindTo(registry);

        Leadership second = election.lead().join();
        await(1, "terms.held");
        second.close();
    }

    @Test
    void termsAreCountedByTheReasonOfTheirEnd() {
        Election election = named("billing").join();
        try (Leadership first = election.lead().join()) {
            await(1, "terms.held", "kind", "election", "name", "billing");
            eventually("a renewal", () -> sum("renewals", "outcome", "success") > 0);
            assertThatThrownBy(() -> new Fence("billing", Long.MAX_VALUE).admit("file", first.term()))
                    .isInstanceOf(StaleTokenException.class);
        }
        election.lead().join().close();

        await(2, "terms.begun");
        await(1, "terms.ended", "reason", "superseded");
        await(1, "terms.ended", "reason", "resigned");
        await(1, "handovers");
        await(1, "guard.refusals");
        await(0, "terms.held");
    }

    @Test
    void thePartitionsOfAWorkloadAreOneSeries() {
        PartitionedWorkload.of(store, "orders", 200)
                .runtime(runtime)
                .member("a")
                .rebalanceDelay(Duration.ZERO)
                .joinAsync(Partition::drainRequested);

        await(200, "terms.begun", "kind", "partition", "name", "orders");
        assertThat(registry.find("mandate.client.terms.held").gauges())
                .singleElement()
                .returns(200.0, Gauge::value);
    }

    @Test
    void namesOfLocksAreBounded() {
        for (int i = 0; i < 210; i++) {
            named("region-" + i / 2 + "/" + i).lock().acquireAsync().join().close();
        }

        await(10, "terms.begun", "kind", "lock", "name", "other");
        await(2, "terms.begun", "name", "region-0");
    }

    @Test
    void aJobCountsItsRunsAndSkipsAndShowsThatItIsOverdue() {
        Instant longAgo = Instant.now().minus(Duration.ofHours(1));
        store.compareAndSet("mandate/schedules/bill/shop", 0, longAgo + " 1 -", 0)
                .toCompletableFuture()
                .join();
        CompletableFuture<Boolean> mayFail = new CompletableFuture<>();
        LeaderSchedule bill = named("shop")
                .join()
                .schedule(Schedule.fixedRate(Duration.ofSeconds(1)))
                .name("bill")
                .start((term, slot) -> {
                    mayFail.get();
                    throw new IOException("no route");
                });
        await(1, "job.runs", "election", "shop", "name", "bill", "result", "cut_off");
        await(1, "job.skips", "reason", "cut_off");
        await(1, "job.lateness");
        assertThat(sum("job.skips", "reason", "missed")).isGreaterThan(3_500);
        assertThat(sum("job.overdue")).isPositive();
        assertThat(sum("job.last.success")).isNaN();

        CompletableFuture<Void> closed = bill.closeAsync();
        mayFail.complete(true);
        closed.join();

        await(1, "job.runs", "result", "failed");
        await(2, "job.failures");
        await(2, "job.given.up");
        eventually(
                "a closed job is not overdue",
                () -> registry.find("mandate.client.job.overdue").gauge() == null);
    }
}
