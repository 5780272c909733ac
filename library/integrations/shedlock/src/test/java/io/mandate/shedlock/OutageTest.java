package io.mandate.shedlock;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks on a store whose requests fail. */
@Timeout(60)
class OutageTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private enum Fate {
        ANSWERED,
        LOST,
        UNANSWERED,
        DELAYED
    }

    @AutoClose
    private final InMemoryStore store = SimulatedStore.inMemory();

    /** Of the next requests; later ones are answered. */
    private final Queue<Fate> fates = new ConcurrentLinkedQueue<>();

    private final Queue<Supplier<? extends CompletionStage<?>>> delayed = new ConcurrentLinkedQueue<>();

    private final LeaseStore unreliable = new ForwardingStore(store) {
        @Override
        public CompletionStage<Optional<Entry>> read(String key) {
            return send(() -> inner.read(key));
        }

        @Override
        public CompletionStage<CasResult> compareAndSet(String key, long version, String value, long leaseId) {
            return send(() -> inner.compareAndSet(key, version, value, leaseId));
        }

        @Override
        public CompletionStage<Boolean> delete(String key, long creation) {
            return send(() -> inner.delete(key, creation));
        }
    };

    private final MandateLockProvider provider = new MandateLockProvider(unreliable);
    private final MandateLockProvider withoutRetries = new MandateLockProvider(unreliable, Duration.ZERO);

    private <A> CompletionStage<A> send(Supplier<CompletionStage<A>> request) {
        CompletionStage<A> failure = CompletableFuture.failedFuture(new StoreException("no answer"));
        return switch (Optional.ofNullable(fates.poll()).orElse(Fate.ANSWERED)) {
            case ANSWERED -> request.get();
            case LOST -> failure;
            case UNANSWERED -> request.get().thenCompose(answer -> failure);
            case DELAYED -> {
                delayed.add(request);
                yield failure;
            }
        };
    }

    @AfterEach
    void resetClock() {
        ClockProvider.setClock(Clock.systemUTC());
    }

    private static LockConfiguration job(Duration atMost, Duration atLeast) {
        return new LockConfiguration(ClockProvider.now(), "job", atMost, atLeast);
    }

    private static FencedLock lock(MandateLockProvider provider) {
        return (FencedLock) provider.lock(job(HOUR, Duration.ZERO)).orElseThrow();
    }

    private Optional<Instant> endInStore() {
        return store.read("shedlock/job/lock")
                .toCompletableFuture()
                .join()
                .map(entry -> Instant.parse(entry.value().split("\t", 2)[0]));
    }

    private static void letTwoHoursPass() {
        ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofHours(2)));
    }

    @Test
    void lockExtendAndUnlockRideOutAShortOutage() {
        fates.addAll(List.of(Fate.LOST, Fate.LOST));
        FencedLock lock = lock(provider);
        fates.addAll(List.of(Fate.LOST, Fate.UNANSWERED));
        SimpleLock extended = lock.extend(Duration.ofDays(1), Duration.ZERO).orElseThrow();
        assertThat(endInStore()).contains(lock.term().deadline());

        fates.addAll(List.of(Fate.LOST, Fate.LOST));
        Thread.currentThread().interrupt();
        extended.unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(endInStore()).isEmpty();
    }

    /** A take-over has four requests: a read, a write that marks the key, its deletion, and the new key. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aTakeOverHasALargerTokenWhicheverAnswerIsLost(int answered) {
        long former = lock(provider).term().token();
        letTwoHoursPass();
        fates.addAll(Collections.nCopies(answered, Fate.ANSWERED));
        fates.add(Fate.UNANSWERED);

        assertThat(lock(provider).term().token()).isGreaterThan(former);
    }

    @Test
    void aLockThatWasAcquiredWithoutAnAnswerIsReleased() {
        fates.addAll(List.of(Fate.ANSWERED, Fate.UNANSWERED, Fate.LOST));

        assertThatThrownBy(() -> lock(withoutRetries)).isInstanceOf(LockException.class);

        eventually("the lock is free", () -> endInStore().isEmpty());
    }

    @Test
    void anAcquisitionThatArrivesAfterTheReleaseIsUndone() {
        fates.addAll(List.of(Fate.ANSWERED, Fate.DELAYED));
        lock(provider).unlock();

        assertThat(delayed.remove().get().toCompletableFuture().join()).isInstanceOf(CasResult.Written.class);

        eventually("the lock is free", () -> endInStore().isEmpty());
    }

    @Test
    void aReleaseThatFailsGoesOnInTheBackgroundAndKeepsLockAtLeastFor() {
        LockConfiguration job = job(HOUR, Duration.ofMinutes(10));
        SimpleLock lock = withoutRetries.lock(job).orElseThrow();
        fates.addAll(List.of(Fate.LOST, Fate.LOST, Fate.ANSWERED, Fate.LOST));

        assertThatThrownBy(lock::unlock).isInstanceOf(LockException.class).hasMessageContaining("background");

        eventually("the lock ends sooner", this::endInStore, Optional.of(job.getLockAtLeastUntil())::equals);
    }

    @Test
    void aDeadHoldersLockEndsForACallerThatAsksOnceOnAStoreWithoutLeases() {
        InMemoryCasStore records = new InMemoryCasStore(Runnable::run);
        try (LeaseStore dead = new EmulatedLeases(records.connect())) {
            lock(new MandateLockProvider(dead));
        }
        try (LeaseStore later = new EmulatedLeases(records)) {
            assertThat(new MandateLockProvider(later).lock(job(HOUR, Duration.ZERO)))
                    .isEmpty();
            letTwoHoursPass();
            assertThat(new MandateLockProvider(later).lock(job(HOUR, Duration.ZERO)))
                    .isPresent();
        }
    }
}
