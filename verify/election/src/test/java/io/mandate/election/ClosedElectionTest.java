package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the methods of an election do after it, or its store, was closed. */
class ClosedElectionTest {
    private final VirtualCandidates candidates = new VirtualCandidates();

    @AfterEach
    void close() {
        candidates.close();
    }

    @Test
    void aClosedElectionStillReadsWhoLeadsAndLed() {
        Election one = candidates.join("one");
        candidates.soon(candidates.soon(one.lead()).release());
        Leadership other = candidates.soon(candidates.join("two").lead());
        candidates.await(one.closeAsync(), Duration.ofSeconds(5));
        assertThat(candidates.soon(one.leader())).map(Leader::candidate).contains("two");
        assertThat(candidates.soon(one.candidates())).containsExactly("two");
        assertThat(candidates.soon(one.history())).hasSize(2);
        other.release();
    }

    @Test
    void observersAreClosedWithTheirElection() {
        Election watching = candidates.join("one");
        List<Optional<Leader>> seen = new ArrayList<>();
        watching.observe(seen::add);
        candidates.time.runFor(Duration.ofSeconds(1));
        assertThat(seen).containsExactly(Optional.empty());
        watching.closeAsync();
        candidates.soon(candidates.join("two").lead());
        candidates.time.runFor(Duration.ofMinutes(1));
        assertThat(seen).hasSize(1);
        assertThatIllegalStateException()
                .isThrownBy(() -> watching.observe(seen::add))
                .withMessageContaining("is closed: join again");
    }

    @Test
    void allWaitingEndsWhenTheStoreIsClosed() {
        Leadership other = candidates.soon(candidates.join("two").lead());
        List<LeaseStore> connections = new ArrayList<>();
        Supplier<ElectionBuilder> described = () -> candidates.describe("waiter" + connections.size(), connection -> {
            connections.add(connection);
            return connection;
        });
        DistributedLock lock = described.get().lock();
        List<CompletableFuture<?>> waiting = List.of(
                candidates.join(described.get()).lead(),
                candidates.join(described.get()).runWhileLeadingAsync(term -> {}),
                lock.acquireAsync());
        candidates.time.runFor(Duration.ofSeconds(10));
        assertThat(waiting).noneMatch(CompletableFuture::isDone);

        connections.forEach(LeaseStore::close);
        for (CompletableFuture<?> future : waiting) {
            candidates.await(future, Duration.ofSeconds(10));
            assertThat(future).isCancelled();
        }
        candidates.soon(lock.closeAsync());
        other.release();
    }

    @Test
    void aClosedStoreIsRefusedAtOnce() {
        VirtualScheduler process = new VirtualScheduler(candidates.time, "one");
        LeaseStore store = candidates.store.client(process);
        Election joined = candidates.join(process.election(store, 1).name("e"));
        store.close();
        assertThatIllegalStateException().isThrownBy(joined::lead).withMessageContaining("is closed: open another one");
        assertThatIllegalStateException().isThrownBy(() -> joined.runWhileLeadingAsync(term -> {}));
        assertThatIllegalStateException()
                .isThrownBy(() -> joined.schedule(Schedule.fixedRate(Duration.ofSeconds(1)))
                        .start((term, slot) -> {}));
        assertThatIllegalStateException()
                .isThrownBy(() -> process.election(store, 1).name("late").join());
        assertThatIllegalStateException()
                .isThrownBy(() -> process.election(store, 1).name("late").lock());
    }
}
