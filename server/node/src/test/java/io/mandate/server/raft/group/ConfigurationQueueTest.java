package io.mandate.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.raft.Configuration;
import io.mandate.raft.HardState;
import io.mandate.raft.RaftCore;
import io.mandate.raft.RaftOptions;
import io.mandate.raft.Ready;
import io.mandate.raft.Snapshot;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConfigurationQueueTest {
    private static final long TIMEOUT_NANOS = 1_000;
    private static final long DEADLINE_NANOS = 1_000_000;

    /** The only voter of its group, which therefore leads. */
    private final RaftCore core = new RaftCore(
            RaftOptions.of(TIMEOUT_NANOS, 100, 0),
            1,
            HardState.FIRST,
            Snapshot.initial(Configuration.ofVoters(1)),
            List.of(),
            new SplittableRandom(1),
            0);

    private final ConfigurationQueue changes = new ConfigurationQueue(() -> {});

    ConfigurationQueueTest() {
        core.advanceTo(10 * TIMEOUT_NANOS + 1_000_000_000);
        persist();
        assertThat(core.leader()).isEqualTo(1);
    }

    private void persist() {
        for (Optional<Ready> ready = core.ready(); ready.isPresent(); ready = core.ready()) {
            core.persisted(ready.get().number());
        }
    }

    private void iterate(boolean leads, long nowNanos) {
        changes.advance(core, leads, nowNanos);
        persist();
    }

    private static @Nullable Kind failureOf(CompletableFuture<Configuration> change) {
        try {
            throw new AssertionError("it succeeded: " + change.getNow(Configuration.EMPTY));
        } catch (CompletionException failed) {
            return ReplicationException.kindOf(failed);
        }
    }

    @Test
    void eachChangeIsDecidedOnWhatTheOneBeforeHasCommitted() {
        List<Configuration> seen = new ArrayList<>();
        CompletableFuture<Configuration> first = changes.add(present -> present.withLearner(2), DEADLINE_NANOS);
        CompletableFuture<Configuration> second = changes.add(
                present -> {
                    seen.add(present);
                    return present.withLearner(3);
                },
                DEADLINE_NANOS);
        iterate(true, 0);
        assertThat(first).as("proposed, not committed").isNotDone();
        assertThat(seen).isEmpty();
        iterate(true, 0);
        assertThat(first).isCompletedWithValue(new Configuration(List.of(1L), List.of(2L)));
        iterate(true, 0);
        assertThat(second).isCompletedWithValue(new Configuration(List.of(1L), List.of(2L, 3L)));
        assertThat(seen).containsExactly(new Configuration(List.of(1L), List.of(2L)));
        assertThat(changes.isEmpty()).isTrue();
    }

    @Test
    void aRefusedChangeDoesNotStopTheNext() {
        CompletableFuture<Configuration> refused = changes.add(
                present -> {
                    throw new ReplicationException(Kind.UNHEALTHY, "refused");
                },
                DEADLINE_NANOS);
        CompletableFuture<Configuration> unchanged = changes.add(present -> present, DEADLINE_NANOS);
        iterate(true, 0);
        assertThat(failureOf(refused)).isEqualTo(Kind.UNHEALTHY);
        assertThat(unchanged).isCompletedWithValue(Configuration.ofVoters(1));
    }

    /** Only what was never proposed has certainly had no effect. */
    @Test
    void aChangeWhoseLeaderIsLostIsUnknownIfItWasProposed() {
        changes.advance(core, true, 0);
        CompletableFuture<Configuration> proposed = changes.add(present -> present.withLearner(2), DEADLINE_NANOS);
        CompletableFuture<Configuration> waiting = changes.add(present -> present.withLearner(3), DEADLINE_NANOS);
        changes.advance(core, true, 0);
        changes.advance(core, false, 0);
        assertThat(failureOf(proposed)).isEqualTo(Kind.LEADER_CHANGED);
        assertThat(failureOf(waiting)).isEqualTo(Kind.NOT_LEADER);
    }

    @Test
    void aChangeWithoutAMajorityTimesOut() {
        CompletableFuture<Configuration> change = changes.add(present -> present.withLearner(2), DEADLINE_NANOS);
        changes.advance(core, true, 0);
        changes.advance(core, true, DEADLINE_NANOS);
        assertThat(failureOf(change)).isEqualTo(Kind.TIMED_OUT);
    }
}
