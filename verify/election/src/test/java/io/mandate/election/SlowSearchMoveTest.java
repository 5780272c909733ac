package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import io.mandate.testkit.time.VirtualExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves from a store in which the search for held locks outlasts the mover, in virtual time. */
class SlowSearchMoveTest {
    private final VirtualFleet fleet = new VirtualFleet();
    private final SimulatedStore second = new SimulatedStore(fleet.time, 2);
    private final List<CompletableFuture<List<Entry>>> endlessScans = new ArrayList<>();
    private int quickScans;
    private boolean refusesArrival;

    @AfterEach
    void close() {
        fleet.close();
    }

    private CompletableFuture<Boolean> move(String process, boolean spread) {
        LeaseStore source = new ForwardingStore(fleet.store.client(fleet.process(process))) {
            @Override
            public CompletionStage<List<Entry>> scan(List<String> prefixes) {
                if (quickScans-- > 0) {
                    return inner.scan(prefixes);
                }
                endlessScans.add(new CompletableFuture<>());
                return endlessScans.getLast();
            }
        };
        LeaseStore target = new ForwardingStore(second.client(fleet.process(process))) {
            @Override
            public CompletionStage<CasResult> compareAndSet(String key, long version, String value, long lease) {
                return refusesArrival && key.startsWith("mandate/origin/=")
                        ? CompletableFuture.failedFuture(new StoreException("throttled"))
                        : inner.compareAndSet(key, version, value, lease);
            }
        };
        return fleet.process(process)
                .election(target, 1)
                .name("job")
                .executor(new VirtualExecutor(fleet.process(process)))
                .move("there")
                .from(source)
                .spread(spread)
                .timeout(Duration.ofSeconds(30))
                .runAsync();
    }

    private List<Long> deploy(SimulatedStore store, String process, boolean spread) {
        List<Long> runs = new ArrayList<>();
        fleet.join(fleet.on(store, process).name("job"))
                .schedule(VirtualFleet.SECONDLY)
                .name("bill")
                .spread(spread)
                .start((term, slot) -> runs.add(slot.getEpochSecond()));
        fleet.time.runFor(Duration.ofSeconds(5));
        return runs;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theJobRunsInTheTargetAlthoughTheSearchAfterTheArrivalNeverEnds(boolean spread) {
        deploy(fleet.store, "old", spread);
        quickScans = 1;

        CompletableFuture<Boolean> moved = move("mover", spread);
        fleet.time.runFor(Duration.ofSeconds(45));
        fleet.process("mover").kill();

        assertThat(moved).isCompletedWithValue(true);
        assertThat(deploy(second, "new", spread)).isNotEmpty();
    }

    @Test
    void aSearchThatOutlastsTheTimeoutIsNamedAndStopped() {
        List<Long> runs = deploy(fleet.store, "old", false);

        CompletableFuture<Boolean> moved = move("mover", false);
        fleet.time.runFor(Duration.ofSeconds(40));

        assertThatThrownBy(() -> moved.getNow(null))
                .hasMessageContainingAll("still searching", "changed nothing", "longer timeout")
                .hasMessageNotContaining("Omit the old store");
        assertThat(endlessScans).singleElement().matches(CompletableFuture::isCancelled);
        assertThat(runs).hasSizeGreaterThan(40);
    }

    @Test
    void aMoveWhoseSourceIsClosedOpensTheTargetBeforeItSearchesAgain() {
        deploy(fleet.store, "old", false);
        quickScans = 1;
        refusesArrival = true;
        CompletableFuture<Boolean> first = move("first", false);
        fleet.time.runFor(Duration.ofSeconds(45));
        assertThatThrownBy(() -> first.getNow(null)).hasMessageContainingAll("throttled", "no job runs");
        assertThat(endlessScans).isEmpty();

        refusesArrival = false;
        move("second", false);

        assertThat(deploy(second, "new", false)).isNotEmpty();
    }
}
