package io.mandate.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.TermEndedException;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.ElectionExtension;
import io.mandate.testkit.MandateStore;
import io.mandate.testkit.PausableStore;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.dao.CannotAcquireLockException;

@Timeout(60)
@ExtendWith(ElectionExtension.class)
@SuppressWarnings("LockNotBeforeTry") // The order of locks and unlocks is what is tested.
class MandateLockRegistryTest {
    private static MandateLockRegistry on(LeaseStore store, int ttlSeconds) {
        return new MandateLockRegistry(() -> Election.on(store).ttl(Duration.ofSeconds(ttlSeconds)), "orders");
    }

    @Test
    void aLockIsReentrantAndExcludesThreadsAndProcesses(MandateStore store) throws Exception {
        try (MandateLockRegistry one = on(store.connect(), 30);
                MandateLockRegistry two = on(store.connect(), 30)) {
            for (Object key : List.of(7, "", " a//b ", "ü".repeat(500))) {
                TermLock lock = one.obtain(key);
                lock.lock();
                long first = lock.term().token();
                assertThat(one.obtain(key).tryLock()).isTrue();
                lock.unlock();

                assertThat(CompletableFuture.supplyAsync(lock::tryLock).join()).isFalse();
                assertThat(two.obtain(key).tryLock(10, TimeUnit.MILLISECONDS)).isFalse();
                assertThatThrownBy(two.obtain(key)::unlock).isInstanceOf(IllegalMonitorStateException.class);
                lock.unlock();

                two.obtain(key).lockInterruptibly();
                assertThat(two.obtain(key).term().token()).isGreaterThan(first);
                two.obtain(key).unlock();
            }
            assertThat(one.obtain("free").tryLock(1, TimeUnit.NANOSECONDS)).isTrue();
            one.obtain("free").unlock();
        }
    }

    @Test
    void aLostLockSaysSoAndCanBeAcquiredAfterItsUnlock(PausableStore store) {
        try (MandateLockRegistry registry = on(store, 3)) {
            TermLock lock = registry.obtain("a");
            lock.lock();
            store.pause();
            lock.term().ended().join();
            store.resume();

            assertThatThrownBy(lock::lock).isInstanceOf(TermEndedException.class);
            assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
            lock.lock();
            lock.unlock();
        }
    }

    @Test
    void aThreadThatWaitsIsWokenWhenItsStoreIsClosed(MandateStore store) throws Exception {
        LeaseStore closing = store.connect();
        try (MandateLockRegistry holder = on(store.connect(), 30);
                MandateLockRegistry waiter = on(closing, 1);
                Election queue = Election.on(store.connect()).name("orders/a").join()) {
            holder.obtain("a").lock();
            CompletableFuture<Void> waiting = CompletableFuture.runAsync(waiter.obtain("a")::lock);
            while (queue.candidates().get().size() < 2) {
                assertThat(waiting).isNotDone();
            }
            closing.close();

            assertThatThrownBy(waiting::get).cause().isInstanceOf(CannotAcquireLockException.class);
            holder.obtain("a").unlock();
        }
    }

    @Test
    void interruptionsForeignKeysAndAClosedRegistryAreRefused(PausableStore store) {
        MandateLockRegistry registry = on(store, 30);
        Thread.currentThread().interrupt();
        assertThatThrownBy(registry.obtain("a")::lockInterruptibly).isInstanceOf(InterruptedException.class);
        assertThatThrownBy(() -> registry.obtain(new Object())).hasMessageContaining("use a text");
        registry.close();
        assertThatThrownBy(registry.obtain("a")::lock).hasMessageContaining("closed");
    }
}
