package io.mandate.shedlock;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What ShedLock's own tests, which the stores' modules run, do not know of. */
// Each test has its own thread, because a thread remembers the locks that other tests have left to expire.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MandateLockProviderTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @AutoClose
    private final InMemoryStore store = SimulatedStore.inMemory();

    private final MandateLockProvider provider = new MandateLockProvider(store);

    private static LockConfiguration named(String name, Duration atMost) {
        return new LockConfiguration(ClockProvider.now(), name, atMost, Duration.ZERO);
    }

    private FencedLock lock(Duration atMost) {
        return (FencedLock) provider.lock(named("job", atMost)).orElseThrow();
    }

    @Test
    void aClockThatIsAheadTakesTheLockAndAGuardRefusesTheFormerHolder() {
        FencedLock slow = lock(HOUR);
        ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofHours(2)));
        FencedLock fast;
        try {
            fast = lock(HOUR);
        } finally {
            ClockProvider.setClock(Clock.systemUTC());
        }
        Fence fence = Fence.NONE.admit("file", fast.term());

        assertThat(slow.term().remaining()).isPositive();
        assertThat(slow.extend(HOUR, Duration.ZERO)).isEmpty();
        assertThatThrownBy(() -> fence.admit("file", slow.term())).isInstanceOf(StaleTokenException.class);
        slow.unlock();
        assertThat(provider.lock(named("job", HOUR))).isEmpty();
        fast.unlock();
    }

    @Test
    void workGetsTheTermOfItsInnermostLockThroughExtensions() throws Throwable {
        LockingTaskExecutor executor = new DefaultLockingTaskExecutor(provider);
        LockingTaskExecutor.Task work = () -> {
            Term outer = MandateLockProvider.currentTerm();
            Term inner = executor.executeWithLock(MandateLockProvider::currentTerm, named("inner", HOUR))
                    .getResult();
            LockExtender.extendActiveLock(Duration.ofDays(1), Duration.ZERO);

            assertThat(inner)
                    .extracting(Term::election, Term::remaining)
                    .containsExactly("shedlock/inner", Duration.ZERO);
            assertThat(MandateLockProvider.currentTerm()).isSameAs(outer);
            assertThat(outer.remaining()).isGreaterThan(HOUR);
        };
        executor.executeWithLock(work, named("outer", HOUR));

        assertThatThrownBy(MandateLockProvider::currentTerm).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void keepAliveMovesTheDeadlineFromItsOwnThread() {
        ScheduledExecutorService hasty = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                return super.schedule(task, 10, TimeUnit.MILLISECONDS);
            }
        };
        SimpleLock lock = new KeepAliveLockProvider(provider, hasty)
                .lock(named("job", HOUR))
                .orElseThrow();
        Instant first = MandateLockProvider.currentTerm().deadline();

        eventually(
                "the lock is extended",
                () -> MandateLockProvider.currentTerm().deadline().isAfter(first));

        lock.unlock();
        hasty.shutdown();
    }

    @Test
    void aTermEndsByItself() {
        FencedLock lock = lock(Duration.ofMillis(100));

        assertThat(lock.term().ended().join()).isEqualTo(TermEnd.OVERDUE);
        assertThatThrownBy(() -> lock.term().requireValid(Duration.ZERO)).isInstanceOf(TermEndedException.class);
        lock.unlock();
    }

    @Test
    void interruptedWorkUnlocksAndAStoreThatIsAwayIsAnException() {
        FencedLock lock = lock(HOUR);
        Thread.currentThread().interrupt();
        lock.unlock();
        assertThat(Thread.interrupted()).isTrue();
        lock(HOUR).unlock();

        store.close();

        assertThatThrownBy(() -> lock(HOUR)).isInstanceOf(LockException.class).hasMessageContaining("lock job");
    }
}
