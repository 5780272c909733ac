package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.internal.stores.requests.Lanes;
import io.mandate.election.partition.PartitionAdmin;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionRouter;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The library survives a store that throws exceptions, returns null or answers null. */
class UnrulyStoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final VirtualTime time = new VirtualTime();
    private final SimulatedStore simulated = new SimulatedStore(time, 1);
    private final VirtualScheduler process = new VirtualScheduler(time, "process");
    private final UnrulyStore store = new UnrulyStore(simulated.client(process));
    private final List<Runnable> closing = new ArrayList<>();

    private ElectionBuilder candidate(String who) {
        return process.election(store, 1)
                .name("billing")
                .candidate(who)
                .ttl(Duration.ofSeconds(2))
                .executor(new VirtualExecutor(process));
    }

    private Election join(String who) {
        Election election = candidate(who).join();
        closing.add(election::closeAsync);
        return election;
    }

    private PartitionedWorkload orders(String member) {
        return process.workload(store, "orders", 12, 1)
                .member(member)
                .ttl(Duration.ofSeconds(2))
                .executor(new VirtualExecutor(process));
    }

    private <A> A answer(CompletionStage<A> asked) {
        CompletableFuture<A> answer = asked.toCompletableFuture();
        assertThat(time.runUntil(answer::isDone, TIMEOUT)).as("an answer").isTrue();
        return answer.join();
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(time.runUntil(condition, TIMEOUT)).as(what).isTrue();
    }

    private void assertFails(String what, CompletionStage<?> asked) {
        CompletableFuture<?> answer = asked.toCompletableFuture();
        assertThat(time.runUntil(answer::isDone, TIMEOUT))
                .as(what + " is answered")
                .isTrue();
        assertThat(answer)
                .as(what)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfAny(StoreException.class, IllegalStateException.class);
    }

    @AfterEach
    void close() {
        store.misbehave(UnrulyStore.Fault.NONE);
        closing.forEach(Runnable::run);
        time.runFor(Duration.ofMinutes(5));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aCandidateLeadsWhenTheStoreHasRecovered(UnrulyStore.Fault fault) {
        store.misbehave(fault);
        Election election = join("host-1");
        CompletableFuture<Leadership> led = election.lead();
        time.runFor(TIMEOUT);
        assertThat(led).isNotDone();
        assertThat(election.health().storeFailure()).isNotEmpty();

        store.misbehave(UnrulyStore.Fault.NONE);
        assertThat(answer(led).term().token()).isPositive();
        assertThat(election.health().storeFailure()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aLeaderLosesItsTermAtTheDeadlineAndLeadsAgain(UnrulyStore.Fault fault) {
        Election election = join("host-1");
        Leadership first = answer(election.lead());
        store.misbehave(fault);
        await("the term ends", () -> first.term().ended().isDone());
        CompletableFuture<Void> released = first.release();
        store.misbehave(UnrulyStore.Fault.NONE);
        answer(released);
        assertThat(answer(election.lead()).term().token())
                .isGreaterThan(first.term().token());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void anObserverIsNotifiedWhenTheStoreHasRecovered(UnrulyStore.Fault fault) {
        store.misbehave(fault);
        List<Optional<Leader>> observed = new ArrayList<>();
        LeaderObservation early = join("observer").observe(observed::add);
        time.runFor(TIMEOUT);
        assertThat(observed).isEmpty();

        store.misbehave(UnrulyStore.Fault.NONE);
        Leadership leads = answer(join("host-1").lead());
        Leader leader = new Leader("host-1", leads.term().token());
        await("observed by the slow poll", () -> observed.contains(Optional.of(leader)));

        LeaderObservation late = join("another observer").observe(seen -> {});
        time.runFor(TIMEOUT);
        store.misbehave(fault);
        early.close();
        late.close();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void requestsFailTheirFutures(UnrulyStore.Fault fault) {
        Election election = join("host-1");
        store.misbehave(fault);
        assertFails("leader", election.leader());
        assertFails("candidates", election.candidates());
        assertFails("history", election.history());
        assertFails("history of another", TermHistory.read(store, "nightly"));
        PartitionAdmin control = PartitionedWorkload.admin(store, "orders");
        assertFails("state", control.detailedState());
        assertFails("pin", control.pin(1, "a"));
        assertFails("unpin", control.unpin(1));
        assertFails("drain", control.drain("a"));
        assertFails("pause", control.pause());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void membersAndRoutersRecoverWithTheStore(UnrulyStore.Fault fault) {
        store.misbehave(fault);
        PartitionMembership membership =
                orders("a").joinAsync(partition -> partition.drainRequested().exceptionally(lost -> null));
        PartitionRouter router = orders("router").router();
        time.runFor(TIMEOUT);
        assertThat(membership.joined()).isNotDone();
        assertThat(router.ready()).isNotDone();
        assertFails("refresh", router.refresh(1));

        store.misbehave(UnrulyStore.Fault.NONE);
        await("owns all", () -> membership.owned().size() == 12);
        await("routed", () -> router.ownerOf("x").isPresent());

        store.misbehave(fault);
        await("owns nothing any more", () -> membership.owned().isEmpty());
        store.misbehave(UnrulyStore.Fault.NONE);
        await("owns all again", () -> membership.owned().size() == 12);
        store.misbehave(fault);
        router.close();
        CompletableFuture<Void> closed = membership.closeAsync();
        time.runFor(TIMEOUT);
        store.misbehave(UnrulyStore.Fault.NONE);
        answer(closed);
    }

    @Test
    void anAdaptersFaultIsReportedWithItsClassAndMethod() {
        LeaseStore checked = CheckedStore.of(store);
        Stream.of(
                        UnrulyStore.Fault.THROWS_ANYTHING,
                        UnrulyStore.Fault.THROWS_AN_ERROR,
                        UnrulyStore.Fault.RETURNS_NO_STAGE,
                        UnrulyStore.Fault.ANSWERS_NULL)
                .forEach(fault -> {
                    store.misbehave(fault);
                    assertThat(checked.read("k").toCompletableFuture())
                            .as("%s", fault)
                            .failsWithin(Duration.ZERO)
                            .withThrowableThat()
                            .havingCause()
                            .isInstanceOf(IllegalStateException.class)
                            .withMessageContainingAll(UnrulyStore.class.getName() + ".read", "correct this adapter");
                    if (fault != UnrulyStore.Fault.ANSWERS_NULL) {
                        assertThat(checked.revoke(1).toCompletableFuture())
                                .as("%s", fault)
                                .failsWithin(Duration.ZERO)
                                .withThrowableThat()
                                .withMessageContaining(UnrulyStore.class.getName() + ".revoke");
                    }
                    checked.watch("k", () -> {}).close();
                    checked.watchKeys("k", key -> {}).close();
                });
    }

    @Test
    void exceptionsThatTheContractAllowsAreNotChanged() {
        LeaseStore checked = CheckedStore.of(store);
        assertThat(checked.read("").toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(IllegalArgumentException.class)
                .withMessageNotContaining("adapter");
        store.misbehave(UnrulyStore.Fault.THROWS_A_STORE_EXCEPTION);
        assertThat(checked.grant(1_000).toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(StoreException.class)
                .withMessage("the store is unruly");
    }

    @Test
    void aFailureToCloseAWatchIsIgnored() {
        LeaseStore checked = CheckedStore.of(store);
        Watch watch = checked.watch("k", () -> {});
        store.misbehave(UnrulyStore.Fault.THROWS_ANYTHING);
        watch.close();
    }

    /** Otherwise the callers without an answer would wait for ever. */
    @Test
    void aBatchThatIsAnsweredInPartFailsForAll() {
        LeaseStore gathering = new Lanes(
                        new ForwardingStore(simulated.client(process)) {
                            @Override
                            public CompletionStage<List<Optional<Entry>>> readAll(List<String> keys) {
                                return inner.readAll(keys.subList(0, 1));
                            }
                        },
                        process,
                        2_000,
                        new SplittableRandom(1))
                .campaigns();
        List<CompletableFuture<Optional<Entry>>> reads = new ArrayList<>();
        process.execute(() ->
                List.of("a", "b").forEach(key -> reads.add(gathering.read(key).toCompletableFuture())));
        time.runFor(Duration.ofSeconds(5));
        assertThat(reads)
                .hasSize(2)
                .allSatisfy(read -> assertThat(read)
                        .failsWithin(Duration.ZERO)
                        .withThrowableThat()
                        .withMessageContaining("readAll"));
    }

    @Test
    void electionsOnAStoreShareALeaseWhetherOrNotItIsChecked() {
        answer(join("host-1").lead());
        Election other = process.election(CheckedStore.of(store), 1)
                .name("nightly")
                .ttl(Duration.ofSeconds(2))
                .executor(new VirtualExecutor(process))
                .join();
        closing.add(other::closeAsync);
        answer(other.lead());
        List<Entry> keys = new ArrayList<>(answer(store.list("billing/", 10)));
        keys.addAll(answer(store.list("nightly/", 10)));
        assertThat(keys).hasSize(2);
        assertThat(keys.stream().map(Entry::leaseId).distinct()).hasSize(1);
    }
}
