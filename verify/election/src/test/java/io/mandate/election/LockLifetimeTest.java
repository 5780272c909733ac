package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.LockReleases;
import io.mandate.election.internal.Ticks;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LockLifetimeTest {
    private final VirtualCandidates candidates = new VirtualCandidates();

    @Test
    void aLockThatIsHeldBeyondItsLimitPassesToTheNext() {
        LockHandle first = candidates.soon(candidates
                .describe("one")
                .holdLimit(Duration.ofSeconds(20))
                .lock()
                .acquireAsync());
        CompletableFuture<LockHandle> next = candidates.describe("two").lock().acquireAsync();
        candidates.time.runFor(Duration.ofSeconds(19));
        assertThat(next).isNotDone();

        assertThat(candidates.soon(next).term().token())
                .isGreaterThan(first.term().token());
        assertThat(candidates.soon(first.term().ended())).isEqualTo(TermEnd.OVERDUE);
    }

    /** The first holder's handle is never closed, as that of another process is not closed here. */
    @Test
    void onlyAHolderThatHasWaitedLearnsOfItsPredecessorsRelease() {
        String name = "order/" + UUID.randomUUID();
        long before = Ticks.next();
        ElectionBuilder first = candidates.describe("one").name(name);
        ElectionBuilder next = candidates.describe("two").name(name);

        candidates.soon(first.holdLimit(Duration.ofSeconds(3)).lock().acquireAsync());
        assertThat(LockReleases.mayHaveReleasedAfter(before, name)).isFalse();

        candidates.soon(next.lock().acquireAsync());
        assertThat(LockReleases.mayHaveReleasedAfter(before, name)).isTrue();
    }

    /** Virtual time stands still at the end, so a timer that was not cancelled would keep the lock for ever. */
    @Test
    void aLockObjectThatIsNeverClosedIsNotKept() {
        ElectionBuilder locks = candidates.describe("one");
        WeakReference<String> name = useOnce(locks);
        locks.name("another");
        candidates.time.runFor(Duration.ofMillis(500));

        eventually("the lock is collected", () -> {
            System.gc();
            return name.get() == null;
        });
    }

    private WeakReference<String> useOnce(ElectionBuilder locks) {
        String name = "order/" + UUID.randomUUID();
        candidates.soon(candidates.soon(locks.name(name).lock().acquireAsync()).unlock());
        return new WeakReference<>(name);
    }
}
