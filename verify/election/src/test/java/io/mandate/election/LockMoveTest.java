package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.moves.Mover;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves of the election {@code shop} with the locks {@code payout} and {@code order/…}, in virtual time. */
class LockMoveTest {
    private final VirtualFleet fleet = new VirtualFleet();
    private final SimulatedStore first = fleet.store;
    private final SimulatedStore second = new SimulatedStore(fleet.time, 2);
    private final List<MoveFollower> followers = new ArrayList<>();

    /** A process with one connection to each store. */
    private final class Instance {
        final VirtualScheduler process;
        final LeaseStore old;
        final LeaseStore next;
        Predicate<String> diesAfterWriteOf = key -> false;

        Instance(String name) {
            this(name, second);
        }

        Instance(String name, SimulatedStore target) {
            process = fleet.process(name);
            old = mortal(first.client(process));
            next = mortal(target.client(process));
        }

        private LeaseStore mortal(LeaseStore store) {
            return new ForwardingStore(store) {
                @Override
                public CompletionStage<CasResult> compareAndSet(String key, long version, String value, long lease) {
                    CompletionStage<CasResult> written = inner.compareAndSet(key, version, value, lease);
                    if (diesAfterWriteOf.test(key)) {
                        process.kill();
                    }
                    return written;
                }
            };
        }

        ElectionBuilder on(LeaseStore store, String name) {
            return process.election(store, process.toString().hashCode())
                    .name(name)
                    .candidate(process.toString())
                    .executor(new VirtualExecutor(process));
        }

        ElectionMove move() {
            return on(next, "shop").move("there").from(old).also("order", "payout");
        }

        ElectionMove moveBack() {
            return on(old, "shop").move("back").from(next).also("order", "payout");
        }

        MoveFollower follow() {
            MoveFollower follower = move().follow();
            followers.add(follower);
            return follower;
        }

        CompletableFuture<LockHandle> acquire(LeaseStore store, String lock) {
            return on(store, lock).lock().acquireAsync();
        }

        /** Takes a free lock without waiting in its queue, releases it, and returns its token. */
        long call(LeaseStore store, String lock) {
            LockHandle handle = fleet.soon(on(store, lock).lock().tryAcquireAsync());
            fleet.soon(handle.unlock());
            return handle.term().token();
        }

        void assertLeftBehind(String lock) {
            CompletableFuture<Throwable> failure = acquire(old, lock).handle((handle, failed) -> failed);
            assertThat(fleet.soon(failure))
                    .isInstanceOf(LockMovedException.class)
                    .hasMessageContainingAll(lock, "move 'there'");
        }
    }

    private final Instance a = new Instance("a");
    private final Instance b = new Instance("b");
    private final Instance mover = new Instance("mover");

    @AfterEach
    void close() {
        followers.forEach(MoveFollower::closeAsync);
        fleet.close();
    }

    private void pass(long seconds) {
        fleet.time.runFor(Duration.ofSeconds(seconds));
    }

    @Test
    void anInstanceThatIsLeftBehindFailsAtOnceEvenIfItHasJustReadTheOrigins() {
        a.call(a.old, "payout");
        a.call(a.old, "payout");

        fleet.soon(mover.move().runAsync());

        a.assertLeftBehind("payout");
        a.assertLeftBehind("order/7");
    }

    @Test
    void aMoveThatTimesOutStopsNoLockAndNoOtherJob() {
        fleet.start(fleet.join("jobs"), "bill", VirtualFleet.SECONDLY);
        fleet.soon(fleet.join(a.on(a.old, "export")).lead());
        pass(2);

        CompletableFuture<Boolean> moved =
                mover.move().also("export").timeout(Duration.ofSeconds(60)).runAsync();
        fleet.runUntil(31);

        assertThat(fleet.slotsOf("bill")).startsWith(VirtualFleet.seconds(1, 30).toArray(Long[]::new));
        assertThat(a.call(a.old, "payout")).isLessThan(first.revision());
        pass(40);
        assertThatThrownBy(moved::join).hasMessageContainingAll("waiting for export", "changed nothing");
        assertThat(a.call(a.old, "order/7")).isLessThan(first.revision());
    }

    @Test
    void aMoverThatDoesNotFollowWaitsForAKeyedLockBeforeItChangesAnything() {
        LockHandle held = fleet.soon(a.acquire(a.old, "order/7"));

        CompletableFuture<Boolean> moved = mover.move().runAsync();
        pass(20);

        assertThat(moved).isNotDone();
        assertThat(a.call(a.old, "order/8")).isLessThan(first.revision());
        held.unlock();
        assertThat(fleet.soon(moved)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void locksThatAreHeldThroughTheMoveAreGivenInTheTargetOnlyAfterTheirRelease(int count) {
        List<LockHandle> held = IntStream.range(0, count)
                .mapToObj(i -> fleet.soon(a.acquire(a.old, "order/" + i)))
                .toList();
        MoveFollower follower = mover.follow();
        fleet.soon(mover.move().runAsync());

        CompletableFuture<LockHandle> ofFollower = mover.acquire(mover.next, "order/0");
        pass(10);
        assertThat(ofFollower.cancel(false)).isTrue();
        CompletableFuture<LockHandle> ofOneStore = b.acquire(b.next, "order/0");
        pass(10);

        assertThat(ofOneStore).isNotDone();
        assertThat(follower.isComplete()).isFalse();
        assertThat(mover.call(mover.next, "order/free")).isGreaterThan(first.revision());
        assertThat(b.call(b.next, "payout")).isGreaterThan(first.revision());
        held.forEach(LockHandle::unlock);
        assertThat(fleet.soon(ofOneStore).term().token()).isGreaterThan(first.revision());
        pass(2);
        assertThat(follower.isComplete()).isTrue();
    }

    @Test
    void aLockOfTheNewDeploymentIsTakenInTheSourceUntilTheMove() {
        LockHandle held = fleet.soon(a.acquire(a.old, "order/7"));
        b.follow();

        CompletableFuture<LockHandle> early = b.acquire(b.next, "order/7");
        pass(10);

        assertThat(early).isNotDone();
        held.unlock();
        fleet.soon(fleet.soon(early).unlock());
    }

    @Test
    void aWaiterThatGivesUpInTheOtherStoreLeavesNoKey() {
        fleet.soon(a.acquire(a.old, "order/7"));
        b.follow();
        CompletableFuture<LockHandle> early = b.acquire(b.next, "order/7");
        pass(1);

        early.cancel(false);
        pass(1);

        assertThat(first.entries("order/7/")).extracting(Entry::value).containsExactly("a");
        assertThat(second.entries("order/7/")).isEmpty();
    }

    /** The writes are three transits, three departures, three arrivals, and three ends of a drain. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void afterTheDeathOfTheMoverFollowersGoOnAndTheMoveIsWholeOrNothing(int writes) {
        MoveFollower follower = a.follow();
        List<Long> tokens = new ArrayList<>(List.of(a.call(a.old, "payout")));
        AtomicInteger written = new AtomicInteger();
        mover.diesAfterWriteOf = key -> key.matches("mandate/origin/[=+].*") && written.incrementAndGet() == writes;

        mover.move().runAsync();
        for (int i = 0; i < 100; i++) {
            fleet.time.runFor(Duration.ofMillis(250));
            tokens.add(a.call(a.old, "payout"));
        }

        pass(60);
        assertThat(written).hasValueGreaterThanOrEqualTo(writes);
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        assertThat(follower.isComplete()).isEqualTo(writes > 3);
        assertThat(Stream.of("shop", "order", "payout").map(follower::storeOf))
                .containsOnly(writes > 3 ? a.next : a.old);
    }

    @Test
    void aFollowerOfAnotherStoreIsLeftBehindAndCompletesNothing() {
        SimulatedStore third = new SimulatedStore(fleet.time, 3);
        Instance misled = new Instance("misled", third);
        misled.follow();

        fleet.soon(mover.move().runAsync());
        pass(20);

        misled.assertLeftBehind("payout");
        assertThat(third.entries("")).isEmpty();
    }

    @Test
    void aFollowerAlsoFollowsTheMoveBack() {
        MoveFollower follower = a.follow();
        fleet.soon(mover.move().runAsync());
        long there = a.call(a.old, "payout");

        fleet.soon(mover.moveBack().runAsync());

        assertThat(a.call(a.old, "payout")).isGreaterThan(there);
        assertThat(follower.storeOf("payout")).isSameAs(a.old);
    }

    @Test
    void oppositeMovesThatBeginAtOnceAreMadeOneAfterTheOther() {
        CompletableFuture<Boolean> there = a.move().runAsync();
        CompletableFuture<Boolean> back = b.moveBack().runAsync();
        pass(30);

        assertThat(there).isCompletedWithValue(true);
        assertThat(back).isCompletedWithValue(true);
        List<CompletableFuture<LockHandle>> both = List.of(a.acquire(a.old, "payout"), b.acquire(b.next, "payout"));
        pass(1);
        assertThat(both)
                .allMatch(CompletableFuture::isDone)
                .filteredOn(CompletableFuture::isCancelled)
                .hasSize(1);
    }

    @Test
    void aMoveToAThirdStoreWaitsForTheHoldersInTheFirst() {
        LockHandle held = fleet.soon(a.acquire(a.old, "order/7"));
        mover.follow();
        fleet.soon(mover.move().runAsync());
        LeaseStore third = new SimulatedStore(fleet.time, 3).client(b.process);

        CompletableFuture<Boolean> onward =
                b.on(third, "order").move("onward").from(b.next).runAsync();
        pass(20);

        assertThat(onward).isNotDone();
        held.unlock();
        assertThat(fleet.soon(onward)).isTrue();
    }

    @Test
    void ifTheSourceIsLostDuringTheDrainAMoveWithoutItFreesTheLocks() {
        fleet.soon(a.acquire(a.old, "order/7"));
        mover.follow();
        fleet.soon(mover.move().runAsync());
        first.goAway(Duration.ofHours(1));
        CompletableFuture<LockHandle> waiting = b.acquire(b.next, "order/7");
        pass(20);
        assertThat(waiting).isNotDone();

        fleet.soon(b.on(b.next, "order").move("lost").runAsync());

        assertThat(fleet.soon(waiting).term().remaining()).isPositive();
    }

    /** It had moved one lock, and closed the source of the next. The texts are those that it writes. */
    @Test
    void aMoveThatTheLastReleaseHasBegunIsCompleted() {
        first.operatorWrites("mandate/origin/=order", "mandate-move-1\nmove\torder\t6000000000000000\tthere");
        second.operatorWrites(
                "mandate/origin/=order",
                "mandate-move-1\nmove\torder\t6000000000000000\tthere\n"
                        + "arrival\t7\t6000000000000000\t4194305\ttogether\nformer\torder");
        first.operatorWrites("mandate/origin/=payout", "mandate-move-1\nmove\tpayout\t7000000000000000\tthere");

        assertThat(fleet.soon(mover.move().runAsync())).isTrue();

        assertThat(b.call(b.next, "order/7")).isBetween(6_000_000_000_000_000L, 6_000_000_000_001_000L);
        assertThat(b.call(b.next, "payout")).isGreaterThan(7_000_000_000_000_000L);
    }

    @Test
    void aMoveWithinOneStoreCannotBeFollowedAndARenamedNameCannotStay() {
        assertThatThrownBy(() -> a.on(a.old, "shop").move("x").follow()).hasMessageContaining("nothing to follow");
        assertThatThrownBy(() -> a.move().formerName("order").runAsync()).hasMessageContaining("renames order");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSourceThatNobodyHasUsedIsNamedInAWarning(boolean used) {
        if (used) {
            a.call(a.old, "payout");
        }
        try (LoggedLines log = LoggedLines.of(Mover.class)) {
            fleet.soon(mover.move().runAsync());

            assertThat(log.of("move-from-unused-store")).hasSize(used ? 0 : 1);
            assertThat(log.of("move-complete")).hasSize(1);
        }
    }
}
