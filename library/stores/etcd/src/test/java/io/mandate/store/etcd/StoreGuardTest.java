package io.mandate.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.ElectionMove;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.GuardedWrite;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.PausableStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.internal.StoppedTerm;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
@Timeout(60)
class StoreGuardTest {
    @AutoClose
    private static final EmbeddedNode NODE = new EmbeddedNode();

    private static int names;

    private EtcdStore store;
    private String name;
    private StoreGuard guard;
    /** To be released when all is over, whatever failed. */
    private final List<Leadership> left = new ArrayList<>();

    private PausableStore held;
    private Election unaware;
    private Election first;
    private Election second;

    @BeforeEach
    void join() {
        store = NODE.inProcess();
        name = "guarded-" + ++names;
        guard = StoreGuard.on(store, "data/" + name);
        held = new PausableStore(NODE.inProcess());
        unaware = candidate(held, "unaware");
        first = candidate(store, "first");
        second = candidate(store, "second");
    }

    @AfterEach
    void close() {
        held.resume();
        left.forEach(Leadership::close);
        unaware.close();
        first.close();
        second.close();
        held.close();
        store.close();
    }

    private Election candidate(LeaseStore on, String who) {
        return Election.on(on)
                .name(name)
                .ttl(Duration.ofSeconds(10))
                .candidate(who)
                .join();
    }

    private static Leadership lead(Election candidate) throws Exception {
        return candidate.lead().get(20, TimeUnit.SECONDS);
    }

    private String key(String last) {
        return "data/" + name + "/" + last;
    }

    private Optional<String> value(String last) {
        return guard.read(key(last)).map(Entry::value);
    }

    @Test
    void aLeaderOfAnotherStoreIsRefusedAndToldWhy() throws Exception {
        try (LeaseStore other = SimulatedStore.inMemory();
                Election elsewhere = candidate(other, "elsewhere");
                Leadership leader = lead(elsewhere)) {
            assertThatThrownBy(() -> guard.write(leader.term(), changes -> changes.put(key("a"), "1")))
                    .isInstanceOf(TermEndedException.class)
                    .hasMessageContaining("held on another store");
        }
        assertThat(value("a")).isEmpty();
    }

    /** The same term, as another store or this one before a restore could have begun it for this candidate. */
    private static Term twin(Term term, String candidate) {
        TermOrigin origin = TermAccess.stateOf(term).origin();
        return StoppedTerm.of(
                term.election(),
                candidate,
                term.token(),
                new TermOrigin(origin.creation(), origin.writer() ^ 1, origin.since(), List.of()));
    }

    @Test
    void aTermThatOnlyHasTheCreationOfTheLeadersKeyIsRefused() throws Exception {
        try (Leadership leads = lead(first)) {
            assertThatThrownBy(() -> guard.fence(twin(leads.term(), "elsewhere")))
                    .isInstanceOf(TermEndedException.class);
            guard.write(leads.term(), changes -> changes.put(key("a"), "1"));
            assertThatThrownBy(() -> guard.fence(twin(leads.term(), "first"))).isInstanceOf(StaleTokenException.class);
            guard.write(leads.term(), changes -> changes.put(key("a"), "2"));
        }
        assertThat(value("a")).contains("2");
    }

    @Test
    void aTermThatOnlyHasTheCreationOfAFollowersKeyIsRefused() throws Exception {
        try (Leadership leads = lead(first)) {
            long lease = store.grant(60_000).join().leaseId();
            CasResult queued = store.compareAndSet(name + "/" + Long.toHexString(lease) + "-1-1", 0, "next", lease)
                    .join();
            Term foreign = StoppedTerm.of(
                    name, "next", ((CasResult.Written) queued).entry().creation());

            assertThatThrownBy(() -> guard.fence(foreign)).isInstanceOf(TermEndedException.class);

            guard.fence(leads.term());
            store.revoke(lease).join();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-renamed"})
    void aMoveWithinTheStoreKeepsTheOperationsAndShutsOutTheLastLeader(String suffix) throws Exception {
        Term old;
        try (Leadership leads = lead(first)) {
            old = StoppedTerm.of(leads.term());
            guard.once(old, "7", changes -> "first");
        }
        ElectionMove move = Election.on(store).name(name + suffix).move("within");
        assertThat((suffix.isEmpty() ? move : move.formerName(name)).run()).isTrue();

        try (Election moved = Election.on(store).name(name + suffix).join();
                Leadership leads = lead(moved)) {
            assertThat(guard.once(leads.term(), "7", changes -> "second")).isEqualTo("first");
            guard.write(leads.term(), changes -> changes.put(key("a"), "moved"));
            assertThatThrownBy(() -> guard.write(old, changes -> changes.put(key("a"), "late")))
                    .isInstanceOf(suffix.isEmpty() ? StaleTokenException.class : TermEndedException.class);
        }
        assertThat(value("a")).contains("moved");
    }

    @Test
    void aLeaderThatStillHasItsKeyIsRefusedWhenTheResourceHasGoneToAnotherElection() throws Exception {
        try (Leadership leads = lead(first);
                Election other = Election.on(store).name(name + "-other").join();
                Leadership next = lead(other)) {
            guard.fence(leads.term());
            Entry owner = guard.read(key("mandate/election")).orElseThrow();
            store.delete(owner.key(), owner.creation()).join();
            StoreGuard.on(store, "data/" + name).fence(next.term());

            assertThatThrownBy(() -> guard.write(leads.term(), changes -> changes.put(key("a"), "late")))
                    .isInstanceOf(WrongElectionException.class);
        }
        assertThat(value("a")).isEmpty();
    }

    @Test
    void theLeaderWritesAllOrNothing() throws Exception {
        try (Leadership leads = lead(first)) {
            Term term = leads.term();
            assertThat(guard.write(
                            term,
                            changes -> changes.put(key("a"), "1")
                                    .put(key("b"), "1")
                                    .expect(key("a"), 0)))
                    .isInstanceOf(GuardedWrite.Written.class);
            assertThat(guard.write(term, changes -> changes.put(key("b"), "2").expect(key("a"), 0)))
                    .isInstanceOf(GuardedWrite.Conflict.class);
            long version = guard.read(key("a")).orElseThrow().version();
            assertThat(guard.write(term, changes -> changes.delete(key("b")).expect(key("a"), version)))
                    .isInstanceOf(GuardedWrite.Written.class);
        }
        assertThat(value("a")).contains("1");
        assertThat(value("b")).isEmpty();
    }

    /** A leader that nothing reaches any more, and whose key is gone meanwhile: by its own clocks it still leads. */
    private Leadership unawareLeader() throws Exception {
        Leadership leads = lead(unaware);
        left.add(leads);
        guard.write(leads.term(), changes -> changes.put(key("a"), "old"));
        held.pause();
        Entry own = store.list(name + "/", 10).join().get(0);
        store.delete(own.key(), own.creation()).join();
        leads.term().requireValid(Duration.ofSeconds(1));
        return leads;
    }

    @Test
    void aLeaderOfThePastIsRefusedBeforeItsSuccessorHasWritten() throws Exception {
        Leadership old = unawareLeader();
        Leadership successor = lead(second);
        left.add(successor);
        assertThatThrownBy(() -> guard.write(old.term(), changes -> changes.put(key("a"), "late")))
                .isInstanceOfSatisfying(
                        StaleTokenException.class,
                        stale -> assertThat(stale.largestToken())
                                .isEqualTo(successor.term().token()));
        assertThat(old.term().ended().get(20, TimeUnit.SECONDS)).isEqualTo(TermEnd.SUPERSEDED);
        assertThat(value("a")).contains("old");
    }

    @Test
    void aLeaderWhoseKeyIsGoneIsRefusedAlsoIfNobodyElseLeads() throws Exception {
        Leadership old = unawareLeader();
        assertThatThrownBy(() -> StoreGuard.on(store, "data/" + name)
                        .write(old.term(), changes -> changes.put(key("a"), "late")))
                .isInstanceOfSatisfying(
                        TermEndedException.class,
                        over -> assertThat(over.reason()).contains(TermEnd.SUPERSEDED));
        assertThat(old.term().ended().get(20, TimeUnit.SECONDS)).isEqualTo(TermEnd.SUPERSEDED);
        assertThat(value("a")).contains("old");
    }

    /** Keys that a batch creates have one version, also those of an election and of one whose name continues it. */
    @Test
    void aLeaderOfThePastIsRefusedThoughAnElectionBelowHasALeaderWithTheSameToken() {
        long lease = store.grant(60_000).join().leaseId();
        String own = name + "/" + Long.toHexString(lease) + "-1-1";
        List<Long> tokens = store
                .compareAndSetAll(
                        List.of(
                                new ConditionalPut(name + "/0/" + Long.toHexString(lease) + "-2-1", 0, "below"),
                                new ConditionalPut(own, 0, "stopped")),
                        lease)
                .join()
                .stream()
                .map(swap -> ((CasResult.Written) swap).entry().creation())
                .toList();
        assertThat(tokens.get(0)).isEqualTo(tokens.get(1));
        Term term = StoppedTerm.of(name, "stopped", tokens.get(1));
        assertThat(StoreGuard.on(store, "data/" + name).write(term, changes -> changes.put(key("a"), "in time")))
                .isInstanceOf(GuardedWrite.Written.class);

        store.delete(own, tokens.get(1)).join();

        for (StoreGuard known : List.of(guard, StoreGuard.on(store, "data/" + name))) {
            assertThatThrownBy(() -> known.write(term, changes -> changes.put(key("a"), "late")))
                    .isInstanceOf(TermEndedException.class);
        }
        assertThat(value("a")).contains("in time");
        store.revoke(lease).join();
    }

    @Test
    void anOperationIsDoneOnceAlsoByALaterLeader() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        for (Election candidate : new Election[] {first, second, first}) {
            try (Leadership leads = lead(candidate)) {
                String result = guard.once(leads.term(), "invoice 7", changes -> {
                    changes.put(key("total"), Integer.toString(runs.incrementAndGet()));
                    return "run " + runs.get();
                });
                assertThat(result).isEqualTo("run 1");
            }
        }
        assertThat(value("total")).contains("1");
    }

    @Test
    void operationsThatAreTooOldAreForgotten() throws Exception {
        Instant begin = Instant.parse("2026-01-01T00:00:00Z");
        AtomicInteger days = new AtomicInteger();
        StoreGuard timed = StoreGuard.on(store, "data/" + name, new DayClock(begin, days));
        try (Leadership leads = lead(first)) {
            timed.once(leads.term(), "first of all", changes -> "then");
            days.set(8);
            for (int i = 0; i < 200; i++) {
                timed.once(leads.term(), "later-" + i, changes -> "");
            }
            assertThat(timed.once(leads.term(), "first of all", changes -> "now"))
                    .isEqualTo("now");
        }
    }

    @Test
    void whatWasDoneLastIsRememberedWhateverTheClocksOfTwoLeadersSay() throws Exception {
        AtomicInteger days = new AtomicInteger();
        StoreGuard timed = StoreGuard.on(store, "data/" + name, new DayClock(Instant.EPOCH, days));
        try (Leadership leads = lead(first)) {
            for (int i = 1; i < 200; i++) {
                timed.once(leads.term(), "order-" + i, changes -> "first");
            }
            days.set(20_000);
            timed.once(leads.term(), "order-200", changes -> "first");
            assertThat(timed.once(leads.term(), "order-199", changes -> "again"))
                    .isEqualTo("first");
            assertThat(timed.once(leads.term(), "order-1", changes -> "again")).isEqualTo("again");
        }
    }

    @Test
    void whatHindersForgettingIsNoFailureOfAnOperation() throws Exception {
        assertThat(store.compareAndSet("data/" + name + "/mandate/operation/x", 0, "none", 0)
                        .join())
                .isNotNull();
        try (Leadership leads = lead(first)) {
            for (int i = 0; i < 200; i++) {
                assertThat(guard.once(leads.term(), "order-" + i, changes -> "done"))
                        .isEqualTo("done");
            }
        }
    }

    @Test
    void writesLeaveNothingBehindButTheirEffect() throws Exception {
        try (Leadership leads = lead(first)) {
            for (int i = 0; i < 20; i++) {
                guard.write(leads.term(), changes -> changes.put(key("a"), "x"));
            }
            // A mark on the lease, and the two keys of the fence.
            assertThat(store.list("data/" + name + "/mandate/", 100).join()).hasSizeLessThanOrEqualTo(3);
        }
    }

    @Test
    void changesEndWithTheFunctionThatTheyAreLentTo() throws Exception {
        try (Leadership leads = lead(first)) {
            List<StoreChanges> kept = new ArrayList<>();
            guard.write(leads.term(), changes -> kept.add(changes.put(key("a"), "1")));
            guard.once(leads.term(), "invoice 7", changes -> {
                kept.add(changes.put(key("b"), "1"));
                return "";
            });
            assertThat(kept).hasSize(2).allSatisfy(changes -> {
                assertThatThrownBy(() -> changes.put(key("c"), "1")).hasMessageContaining("begin another write");
                assertThatThrownBy(() -> changes.delete(key("a"))).hasMessageContaining("begin another write");
                assertThatThrownBy(() -> changes.expect(key("a"), 0)).hasMessageContaining("begin another write");
            });
        }
    }

    @Test
    void aWriteWithinTheWorkOfAnotherOneIsRefusedAtOnce() throws Exception {
        try (Leadership leads = lead(first)) {
            Term term = leads.term();
            StoreGuard same = StoreGuard.on(store, "data/" + name);
            AtomicInteger runs = new AtomicInteger();
            assertThatThrownBy(() -> guard.update(term, changes -> {
                        runs.incrementAndGet();
                        long version = guard.read(key("a")).map(Entry::version).orElse(0L);
                        same.update(term, inner -> inner.put(key("a"), "inner"));
                        return changes.expect(key("a"), version).put(key("a"), "outer");
                    }))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("data/" + name + " began within the work of another one");
            assertThatThrownBy(() -> guard.write(term, changes -> same.once(term, "invoice 7", inner -> "")))
                    .isInstanceOf(IllegalStateException.class);
            assertThat(runs).hasValue(1);
            assertThat(value("a")).isEmpty();
        }
    }

    private GuardedWork<StoreChanges, String> puttingKeys(int count) {
        return changes -> {
            for (int i = 0; i < count; i++) {
                changes.put(key("k" + i), "");
            }
            return "done";
        };
    }

    @Test
    void onceTakesTwoOfTheChanges() throws Exception {
        try (Leadership leads = lead(first)) {
            Term term = leads.term();
            assertThat(guard.once(term, "most", puttingKeys(StoreChanges.CHANGES_MAX - 2)))
                    .isEqualTo("done");
            assertThatThrownBy(() -> guard.once(term, "too many", puttingKeys(StoreChanges.CHANGES_MAX - 1)))
                    .hasMessageContaining("of which once(…) takes two");
        }
    }

    @Test
    void tooManyChangesAreRefusedWithTheBound() throws Exception {
        try (Leadership leads = lead(first)) {
            assertThatThrownBy(() -> guard.write(leads.term(), changes -> {
                        for (int i = 0; i <= StoreChanges.CHANGES_MAX; i++) {
                            changes.put(key("k" + i), "");
                        }
                    }))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("100");
            assertThatThrownBy(() -> guard.once(leads.term(), "x".repeat(201), changes -> ""))
                    .hasMessageContaining("200");
        }
    }
}
