package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.Entry;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.PausableStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a thread that holds a reentrant lock may do, with real threads. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReentrantLockTest {
    private InMemoryStore server;
    private PausableStore store;
    private DistributedLock lock;

    @BeforeEach
    void open() {
        server = SimulatedStore.inMemory();
        store = new PausableStore(server.connect());
        lock = Election.on(store).name("lock").reentrantLock();
    }

    @AfterEach
    void close() {
        lock.close();
        store.close();
        server.close();
    }

    private List<Entry> queue() {
        return server.list("lock/", 100).toCompletableFuture().join();
    }

    private void awaitQueue(int length) {
        while (queue().size() != length) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    private static <V> FutureTask<V> onAThread(Callable<V> call) {
        FutureTask<V> task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }

    @Test
    void aThreadThatHoldsTheLockAcquiresItAgainWithoutTheStore() throws Exception {
        LockHandle outer = lock.acquire();
        store.pause();
        LockHandle inner = lock.acquire();
        LockHandle innermost = lock.tryAcquire().orElseThrow();
        LockHandle patient = lock.tryAcquire(Duration.ofDays(1)).orElseThrow();
        assertThat(inner.term()).isSameAs(outer.term());
        patient.close();
        innermost.close();
        inner.close();
        store.resume();
        outer.close();
        awaitQueue(0);
    }

    @Test
    void theLockIsUnlockedWithTheLastHandleInWhateverOrderTheyAreClosed() throws Exception {
        LockHandle outer = lock.acquire();
        LockHandle inner = lock.acquire();
        FutureTask<LockHandle> waiting = onAThread(lock::acquire);
        awaitQueue(2);
        outer.close();
        outer.close();
        inner.term().requireValid(Duration.ZERO);
        assertThat(waiting.isDone()).isFalse();
        inner.close();
        waiting.get().close();
    }

    @Test
    void aThreadThatHoldsTheLockPassesThoseThatWait() throws Exception {
        LockHandle outer = lock.acquire();
        FutureTask<LockHandle> waiting = onAThread(lock::acquire);
        awaitQueue(2);
        lock.acquire().close();
        assertThat(waiting.isDone()).isFalse();
        outer.close();
        LockHandle next = waiting.get();
        assertThat(next.term().token()).isGreaterThan(outer.term().token());
        next.close();
    }

    @Test
    void otherThreadsWait() throws Exception {
        try (LockHandle held = lock.acquire()) {
            assertThat(onAThread(lock::tryAcquire).get()).isEmpty();
            assertThat(held.term().remaining()).isPositive();
        }
    }

    @Test
    void anotherThreadMayCloseTheHandlesAndThenTheFirstAcquiresTheLockAnew() throws Exception {
        LockHandle outer = lock.acquire();
        LockHandle inner = lock.acquire();
        onAThread(() -> {
                    inner.close();
                    outer.close();
                    return true;
                })
                .get();
        assertThat(queue()).isEmpty();
        try (LockHandle again = lock.acquire()) {
            assertThat(again.term().token()).isGreaterThan(outer.term().token());
        }
    }

    @Test
    void aLostLockCannotBeAcquiredAgainUntilAllItsHandlesAreClosed() throws Exception {
        LockHandle outer = lock.acquire();
        LockHandle inner = lock.acquire();
        server.revoke(queue().get(0).leaseId()).toCompletableFuture().join();
        assertThat(outer.term().ended().get()).isEqualTo(inner.term().ended().get());
        for (Callable<?> again :
                List.<Callable<?>>of(lock::acquire, lock::tryAcquire, () -> lock.tryAcquire(Duration.ofDays(1)))) {
            assertThatThrownBy(again::call).isInstanceOf(TermEndedException.class);
        }
        inner.close();
        assertThatThrownBy(lock::acquire).isInstanceOf(TermEndedException.class);
        outer.close();
        try (LockHandle next = lock.acquire()) {
            assertThat(next.term().token()).isGreaterThan(outer.term().token());
        }
    }

    @Test
    void unlockingForAReasonEndsTheTermOfAllHandles() throws Exception {
        LockHandle outer = lock.acquire();
        lock.acquire().unlock(TermEnd.STORE_UNREACHABLE).join();
        assertThat(outer.term().ended().get()).isEqualTo(TermEnd.STORE_UNREACHABLE);
        outer.close();
    }

    @Test
    void acquiringWithoutWaitingBelongsToNoThread() throws Exception {
        LockHandle outer = lock.acquire();
        CompletableFuture<LockHandle> next = lock.acquireAsync();
        awaitQueue(2);
        assertThat(next).isNotDone();
        outer.close();
        LockHandle ofNoThread = next.get(20, TimeUnit.SECONDS);
        assertThat(lock.tryAcquire()).isEmpty();
        ofNoThread.close();
    }

    @Test
    void anInterruptedThreadDoesNotAcquireAgain() throws Exception {
        try (LockHandle held = lock.acquire()) {
            for (Callable<?> again : List.<Callable<?>>of(lock::acquire, lock::tryAcquire)) {
                Thread.currentThread().interrupt();
                assertThatThrownBy(again::call).isInstanceOf(InterruptedException.class);
                assertThat(Thread.currentThread().isInterrupted()).isFalse();
            }
            held.term().requireValid(Duration.ZERO);
        }
        awaitQueue(0);
    }

    @Test
    void aClosedLockIsNotAcquiredAgainAndIsHeldUntilItIsUnlocked() throws Exception {
        LockHandle held = lock.acquire();
        lock.close();
        assertThatIllegalStateException().isThrownBy(lock::acquire).withMessageContaining("is closed");
        held.term().requireValid(Duration.ZERO);
        held.close();
        awaitQueue(0);
    }

    @Test
    void aLockThatIsNotReentrantExcludesItsOwnThread() throws Exception {
        try (DistributedLock plain = Election.on(store).name("plain").lock();
                LockHandle held = plain.acquire()) {
            Optional<LockHandle> again = plain.tryAcquire();
            assertThat(again).isEmpty();
            assertThat(held.term().remaining()).isPositive();
        }
    }
}
