package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.spi.TimedLock;
import io.mandate.election.spi.TimedLocks;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.testkit.internal.tools.ForwardingStore;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves of locks that expire at a time, between stores that keep their keys in records. */
class TimedLockMoveTest {
    private static final String NAME = "daily mails/ü";

    private final LeaseStore old = new EmulatedLeases(new InMemoryCasStore(Runnable::run));
    private final LeaseStore next = new EmulatedLeases(new InMemoryCasStore(Runnable::run));
    private final ElectionRuntime runtime = ElectionRuntime.create();
    private final Instant later = Instant.now().plus(Duration.ofHours(1));

    @AfterEach
    void close() {
        runtime.close();
        old.close();
        next.close();
    }

    private ElectionMove move(String name) {
        return Election.on(next).runtime(runtime).name(name).move("there").from(old);
    }

    private Optional<TimedLock> tryAcquire(LeaseStore store, String name) {
        return TimedLocks.on(store, "shedlock", "host", InstantSource.system(), Duration.ZERO)
                .tryAcquire(name, later);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shedlock", "shedlock/" + NAME})
    void aLockKeepsItsMinimumTimeWithoutTheFormerStore(String moved) throws InterruptedException {
        tryAcquire(old, NAME).orElseThrow().release(later);

        move(moved).run();
        old.close();

        assertThat(move(moved).wasMade()).isTrue();
        assertThat(tryAcquire(next, NAME)).isEmpty();
        assertThat(tryAcquire(next, "other")).isPresent();
    }

    @Test
    void aLockWhoseJobRunsThroughTheMoveIsFreeWhenThatEnds() throws InterruptedException {
        TimedLock running = tryAcquire(old, NAME).orElseThrow();
        move("shedlock").follow();
        LeaseStore notFollowed = new ForwardingStore(next);
        assertThat(tryAcquire(next, NAME)).as("before the move").isEmpty();

        move("shedlock").run();

        assertThat(Stream.of(old, next, notFollowed))
                .allMatch(store -> tryAcquire(store, NAME).isEmpty());
        assertThat(tryAcquire(old, "other")).isPresent();
        assertThat(tryAcquire(notFollowed, "other")).isEmpty();
        running.release(Instant.EPOCH);
        TimedLock after = eventually("the lock", () -> tryAcquire(notFollowed, NAME), Optional::isPresent)
                .orElseThrow();
        assertThat(after.term().token()).isGreaterThan(running.term().token());
    }
}
