package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.partition.WorkloadState;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a store without leases, processes that have just started and do not wait get true answers. */
class DeadHolderTest {
    private static final Duration TTL = Duration.ofSeconds(12);
    private static final Duration AT_ONCE = Duration.ofMillis(100);

    private final VirtualTime time = new VirtualTime();
    private final InMemoryCasStore records = new InMemoryCasStore(answer -> time.after(1_000_000, answer));
    private int processes;

    private final class Host {
        final VirtualScheduler process = new VirtualScheduler(time, "p" + ++processes);
        final LeaseStore store = process.emulatedLeases(records.connect(), 0.01, processes);

        Host withClockAheadBy(long seconds) {
            process.setWallForward(Duration.ofSeconds(seconds).toNanos());
            return this;
        }

        ElectionBuilder describe() {
            return process.election(store, processes)
                    .name("nightly")
                    .candidate(process.toString())
                    .ttl(TTL)
                    .executor(new VirtualExecutor(process));
        }

        Term lock() {
            return within(AT_ONCE, describe().lock().acquireAsync()).join().term();
        }

        boolean tryLock(Duration bound) {
            return !within(bound, describe().lock().tryAcquireAsync()).isCompletedExceptionally();
        }
    }

    private <A> CompletableFuture<A> within(Duration bound, CompletableFuture<A> answer) {
        assertThat(time.runUntil(answer::isDone, bound)).as("within %s", bound).isTrue();
        return answer;
    }

    private void aHolderDiedLongAgo() {
        Host holder = new Host();
        holder.lock();
        holder.process.kill();
        time.runFor(Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_600, -3_600})
    void theLockOfADeadHolderIsAcquiredWithoutWaitingForIt(long secondsAhead) {
        aHolderDiedLongAgo();
        assertThat(new Host().withClockAheadBy(secondsAhead).tryLock(TTL.plusSeconds(1)))
                .isTrue();
    }

    @Test
    void theLockOfALivingHolderIsRefusedAtOnce() {
        new Host().lock();
        time.runFor(Duration.ofMinutes(1));
        assertThat(new Host().tryLock(AT_ONCE)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {13, 3_600, -13, -3_600})
    void aCallerWithAWrongClockWaitsForOneRenewalAndTakesNothing(long secondsAhead) {
        Term held = new Host().lock();
        Host caller = new Host().withClockAheadBy(secondsAhead);
        assertThat(caller.tryLock(TTL.dividedBy(2))).isFalse();
        assertThat(caller.tryLock(AT_ONCE)).isFalse();
        time.runFor(TTL);
        assertThat(held.remaining()).isPositive();
    }

    @Test
    void aCandidateThatDiedWhileItWaitedDoesNotHoldTheLockEither() {
        Host holder = new Host();
        holder.lock();
        Host waiting = new Host();
        waiting.describe().lock().acquireAsync();
        time.runFor(TTL.multipliedBy(2));
        holder.process.kill();
        waiting.process.kill();
        time.runFor(Duration.ofMinutes(5));
        assertThat(new Host().tryLock(TTL.multipliedBy(5).plusSeconds(2))).isTrue();
    }

    @Test
    void aCallerThatWaitsForLessThanATtlFreesTheLockForTheNextBeforeItIsClosed() {
        aHolderDiedLongAgo();
        Host impatient = new Host();
        DistributedLock lock = impatient.describe().lock();
        CompletableFuture<LockHandle> waiting = lock.acquireAsync();
        time.runFor(Duration.ofSeconds(1));
        waiting.cancel(false);
        within(TTL, lock.closeAsync());
        impatient.process.kill();

        assertThat(new Host().tryLock(AT_ONCE)).isTrue();
    }

    @Test
    void aDeadProcessIsNotTheLeader() {
        aHolderDiedLongAgo();
        assertThat(within(TTL.plusSeconds(1), new Host().describe().join().leader()))
                .isCompletedWithValue(Optional.empty());
    }

    @Test
    void aDeadProcessIsNoCandidate() {
        aHolderDiedLongAgo();
        assertThat(within(TTL.plusSeconds(1), new Host().describe().join().candidates()))
                .isCompletedWithValue(List.of());
    }

    @Test
    void anObserverIsNeverToldOfALeaderThatDiedBeforeItBegan() {
        aHolderDiedLongAgo();
        List<Optional<Leader>> told = new ArrayList<>();
        new Host().describe().join().observe(told::add);
        time.runFor(TTL.multipliedBy(2));
        assertThat(told).containsExactly(Optional.empty());
    }

    @Test
    void aDeadMemberOwnsNoPartitions() {
        Host member = new Host();
        member.process
                .workload(member.store, "orders", 3, 1)
                .member("m")
                .ttl(TTL)
                .executor(new VirtualExecutor(member.process))
                .joinAsync(partition -> partition.term().ended());
        time.runFor(TTL);
        member.process.kill();
        time.runFor(Duration.ofMinutes(1));

        WorkloadState state = within(
                        TTL.plusSeconds(1),
                        PartitionedWorkload.admin(new Host().store, "orders").state())
                .join();

        assertThat(state.members()).isEmpty();
        assertThat(state.partitions())
                .hasSize(3)
                .allMatch(partition -> partition.owner().isEmpty());
    }

    @Test
    void aLeaseWithoutADateIsObserved() {
        aHolderDiedLongAgo();
        records.names().stream()
                .filter(CasStore::isLease)
                .forEach(name -> records.put(name, records.content(name).replaceFirst("\\d+ $", "")));
        assertThat(new Host().tryLock(TTL.plusSeconds(1))).isTrue();
    }
}
