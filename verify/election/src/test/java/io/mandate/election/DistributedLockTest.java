package io.mandate.election;

import static io.mandate.election.VirtualCandidates.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.Entry;
import io.mandate.testkit.StoreFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Locks in virtual time. {@link LockWaitTest} tests the blocking calls. */
class DistributedLockTest {
    /** More than the events from the request of a lock to the completion of its future. */
    private static final int EVENTS = 40;

    private static final Duration REQUEST_MAX = Duration.ofMillis(20);

    private VirtualCandidates candidates = new VirtualCandidates();
    private final List<DistributedLock> locks = new ArrayList<>();

    @AfterEach
    void close() {
        locks.forEach(DistributedLock::closeAsync);
        candidates.time.runFor(Duration.ofMinutes(1));
    }

    private DistributedLock lock(String process) {
        return lock(candidates.describe(process));
    }

    private DistributedLock lock(ElectionBuilder described) {
        DistributedLock lock = described.lock();
        locks.add(lock);
        return lock;
    }

    private List<Entry> queue() {
        return candidates.store.entries(NAME + "/");
    }

    private CompletableFuture<LockHandle> queuedUp(DistributedLock lock) {
        int before = queue().size();
        CompletableFuture<LockHandle> acquiring = lock.acquireAsync();
        assertThat(candidates.time.runUntil(() -> queue().size() > before, Duration.ofSeconds(1)))
                .isTrue();
        return acquiring;
    }

    @Test
    void theLockIsGrantedInTheOrderOfRequestsAcrossProcesses() {
        DistributedLock one = lock("one");
        DistributedLock two = lock("two");
        List<CompletableFuture<LockHandle>> acquiring = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            acquiring.add(queuedUp(i % 3 == 0 ? one : two));
        }
        long token = 0;
        for (int i = 0; i < 10; i++) {
            LockHandle held = candidates.soon(acquiring.get(i));
            assertThat(held.term().token()).isGreaterThan(token);
            token = held.term().token();
            candidates.time.runFor(Duration.ofMillis(200));
            assertThat(acquiring.subList(i + 1, 10)).noneMatch(CompletableFuture::isDone);
            candidates.soon(held.unlock());
        }
        assertThat(queue()).isEmpty();
    }

    @Test
    void aLockLostWhileHeldEndsItsTermAndGoesToTheNextWaiter() {
        DistributedLock one = lock("one");
        LockHandle lost = candidates.soon(one.acquireAsync());
        CompletableFuture<LockHandle> waiting = queuedUp(lock("two"));
        candidates.store.operatorRevokes(queue().get(0).leaseId());
        assertThat(candidates.soon(lost.term().ended())).isIn(TermEnd.REVOKED, TermEnd.SUPERSEDED);
        assertThatThrownBy(() -> lost.term().requireValid(Duration.ZERO)).isInstanceOf(TermEndedException.class);
        LockHandle next = candidates.soon(waiting);
        assertThat(next.term().token()).isGreaterThan(lost.term().token());
        candidates.soon(lost.unlock());
        assertThat(next.term().remaining()).isPositive();
        candidates.soon(next.unlock());
        candidates.soon(candidates.soon(one.acquireAsync()).unlock());
    }

    @Test
    void closingAWaitingCandidateCancelsItsFutureAndLeavesTheQueue() {
        LockHandle held = candidates.soon(lock("one").acquireAsync());
        DistributedLock two = lock("two");
        CompletableFuture<LockHandle> waiting = queuedUp(two);
        candidates.soon(two.closeAsync());
        assertThat(waiting).isCancelled();
        assertThat(queue()).hasSize(1);
        assertThat(candidates.store.leases()).hasSize(1);
        assertThatThrownBy(two::acquireAsync)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("lock e is closed");
        candidates.soon(two.closeAsync());
        held.unlock();
    }

    @Test
    void closingALockDoesNotReleaseItsHolder() {
        DistributedLock one = lock("one");
        LockHandle held = candidates.soon(one.acquireAsync());
        candidates.soon(one.closeAsync());
        candidates.time.runFor(VirtualCandidates.DRAIN_TIMEOUT.multipliedBy(2));
        held.term().requireValid(Duration.ZERO);
        assertThatThrownBy(() -> held.term().requireValid(Duration.ofSeconds(Long.MAX_VALUE)))
                .isInstanceOf(TermEndedException.class)
                .hasMessageContaining("sooner than the PT2562047788015215H30M7S asked for");
        held.unlock();
        candidates.time.runFor(Duration.ofSeconds(1));
        assertThat(queue()).isEmpty();
        assertThat(candidates.store.leases()).as("the lease is given back").isEmpty();
    }

    /** The caller uses {@code get} with a timeout, which the lock does not notice. */
    @Test
    void closingUnlocksALockThatWasNotTakenAtEveryStageOfTheGrant() {
        boolean heldOnce = false;
        for (int events = 0; events <= EVENTS; events++) {
            candidates = new VirtualCandidates();
            DistributedLock lock = candidates.describe("one").lock();
            CompletableFuture<LockHandle> ignored = lock.acquireAsync();
            candidates.step(events);
            heldOnce |= ignored.isDone();
            candidates.await(lock.closeAsync(), Duration.ofSeconds(1));
            assertThat(queue()).as("after %d events", events).isEmpty();
            assertThat(ignored).isCancelled();
        }
        assertThat(heldOnce).isTrue();
    }

    @Test
    void aTimeoutHoldsNothingAtEveryStageOfTheGrant() {
        for (int events = 0; events <= 2 * EVENTS; events++) {
            candidates = new VirtualCandidates();
            DistributedLock lock = candidates.describe("one").lock();
            CompletableFuture<LockHandle> late = lock.acquireAsync();
            candidates.step(events / 2);
            boolean timesOut = events % 2 == 0 && late.completeExceptionally(new TimeoutException());
            assertThat(timesOut || late.cancel(false)).isTrue();
            LockHandle again = candidates.soon(lock.acquireAsync());
            candidates.soon(again.unlock());
            candidates.await(lock.closeAsync(), Duration.ofSeconds(1));
        }
    }

    @Test
    void unlockingTakesTheTimeOfOneRequest() {
        candidates.store.faults(StoreFaults.NONE.withLatency(REQUEST_MAX.toNanos() / 2));
        // The delay of the executor is added twice.
        long boundNanos = REQUEST_MAX.plusMillis(10).toNanos();
        DistributedLock lock = lock("one");
        for (int i = 0; i < 20; i++) {
            LockHandle held = candidates.soon(lock.acquireAsync());
            long fromNanos = candidates.time.nanos();
            candidates.soon(held.unlock());
            assertThat(candidates.time.nanos() - fromNanos).isLessThanOrEqualTo(boundNanos);
        }
    }

    @Test
    void locksKeepNoHistory() {
        DistributedLock lock = lock(candidates.describe("one").historyLength(10));
        candidates.soon(candidates.soon(lock.acquireAsync()).unlock());
        candidates.time.runFor(Duration.ofSeconds(1));
        assertThat(candidates.store.entries("mandate/history/")).isEmpty();
    }

    @Test
    void aLockKeepsItsNameWhenTheBuilderIsReused() {
        ElectionBuilder builder = candidates.describe("one");
        DistributedLock e = lock(builder);
        DistributedLock f = lock(builder.name("f").candidate("other").priority(3));
        LockHandle ofE = candidates.soon(e.acquireAsync());
        LockHandle ofF = candidates.soon(f.acquireAsync());
        assertThat(List.of(ofE.term().election(), ofE.term().candidate())).containsExactly("e", "one");
        assertThat(List.of(ofF.term().election(), ofF.term().candidate())).containsExactly("f", "other");
        ofE.unlock();
        ofF.unlock();
    }
}
