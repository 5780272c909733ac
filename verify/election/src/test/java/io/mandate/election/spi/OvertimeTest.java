package io.mandate.election.spi;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.job.SessionGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Guarded work extends its lock only if the holder before it has not finished within its own. */
class OvertimeTest {
    private static final Duration LENGTH = Duration.ofHours(1);

    @AutoClose
    private final LeaseStore store = SimulatedStore.inMemory();

    private volatile Instant now = Instant.EPOCH;
    private final TimedLocks locks = TimedLocks.on(store, "joblock", "host", () -> now, Duration.ZERO);

    private Optional<TimedLock> tryLock() {
        return locks.tryAcquire("clean", now.plus(LENGTH));
    }

    private TimedLock lockAfterOverrun() {
        now = tryLock().orElseThrow().term().deadline();
        return tryLock().orElseThrow();
    }

    private static boolean isExtending() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("mandate-lock-overtime"));
    }

    @Test
    void theHolderAfterAnOverrunKeepsItsLockInShortSteps() throws Exception {
        TimedLock lock = lockAfterOverrun();
        Instant end = lock.term().deadline();

        SessionGuard.on().callWithinLock(lock.term(), () -> {
            now = end.minusSeconds(3);
            return eventually("the lock is extended", () -> lock.term().deadline(), end::isBefore);
        });

        now = end;
        assertThat(tryLock()).isEmpty();
        now = end.plusSeconds(2);
        assertThat(tryLock()).as("a holder that has stopped is replaced").isPresent();
    }

    @Test
    void theLockLastsTenTimesItsLengthAtMost() throws Exception {
        TimedLock lock = lockAfterOverrun();
        Instant last = now.plus(LENGTH.multipliedBy(10));
        Instant end = last.minusSeconds(1);
        lock.moveEnd(end);

        SessionGuard.on().callWithinLock(lock.term(), () -> {
            now = last.minusSeconds(4);
            return eventually("the lock is extended", () -> lock.term().deadline(), end::isBefore);
        });

        assertThat(lock.term().deadline()).isEqualTo(last);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "released", "kept for a least time", "overrun"})
    void onlyAnOverrunGivesOvertime(String predecessor) throws Exception {
        eventually("earlier tests have stopped extending", () -> !isExtending());
        if (!predecessor.equals("none")) {
            TimedLock before = tryLock().orElseThrow();
            if (!predecessor.equals("overrun")) {
                before.release(predecessor.equals("released") ? now : now.plusSeconds(60));
            }
            now = now.plus(LENGTH);
        }

        assertThat(SessionGuard.on().callWithinLock(tryLock().orElseThrow().term(), OvertimeTest::isExtending))
                .isEqualTo(predecessor.equals("overrun"));
    }
}
