package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** On a store that serves one request after the other, and knows nothing of leases. */
class RenewalsFirstTest {
    private static final long REQUEST_NANOS = 5_000_000;

    private final VirtualTime time = new VirtualTime();
    private long freeAtNanos;
    private final InMemoryCasStore records = new InMemoryCasStore(request -> {
        freeAtNanos = Math.max(freeAtNanos, time.nanos()) + REQUEST_NANOS;
        time.after(freeAtNanos - time.nanos(), request);
    });
    private final LeaseStore store = new VirtualScheduler(time, "a").emulatedLeases(records.connect(), 0.01, 1);

    private List<CompletableFuture<CasResult>> write(int keys) {
        return IntStream.range(0, keys)
                .mapToObj(i -> store.compareAndSet("e" + i + "/k", 0, "v", 0).toCompletableFuture())
                .toList();
    }

    private long grant() {
        CompletableFuture<LeaseGrant> granted = store.grant(2_000).toCompletableFuture();
        time.runFor(Duration.ofMillis(200));
        return granted.join().leaseId();
    }

    @Test
    void aRenewalDoesNotWaitForThousandsOfWritesOfItsOwnClient() {
        long lease = grant();
        List<CompletableFuture<CasResult>> writes = write(2_000);
        time.runFor(Duration.ofMillis(700));

        CompletableFuture<Optional<Long>> renewed = store.renew(lease).toCompletableFuture();
        time.runFor(Duration.ofMillis(500));

        assertThat(renewed).isCompletedWithValue(Optional.of(2_000L));
        time.runFor(Duration.ofMinutes(1));
        assertThat(writes).allMatch(write -> write.getNow(null) instanceof CasResult.Written);
    }

    @Test
    void aRenewalIsNotRefusedBecauseTooManyOtherRequestsAreUnderWay() {
        long lease = grant();
        assertThat(write(10_001).get(10_000)).isCompletedExceptionally();

        CompletableFuture<Optional<Long>> renewed = store.renew(lease).toCompletableFuture();
        time.runFor(Duration.ofMillis(500));

        assertThat(renewed).isCompletedWithValue(Optional.of(2_000L));
    }
}
