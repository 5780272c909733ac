package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.stores.emulation.EmulationAccess;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.testkit.internal.tools.InMemoryCasStore.Traffic;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Emulated leases in virtual time, on records that answer at once. */
class EmulatedLeasesTest {
    private static final long TTL_MILLIS = 1_000;
    private static final double DRIFT_BOUND = 0.01;
    private static final Duration NEARLY_OVER = Duration.ofMillis(1_009);
    private static final Duration MOMENT = Duration.ofMillis(2);

    private final VirtualTime time = new VirtualTime();
    private final VirtualScheduler observing = new VirtualScheduler(time, "observer");
    private final MemoryRecords table = new MemoryRecords();
    private final MemoryRecords holderRecords = table.connect();
    private final MemoryRecords observerRecords = table.connect();
    private final LeaseStore holder = connection(holderRecords, new VirtualScheduler(time, "holder"), 1);
    private final LeaseStore observer = connection(observerRecords, observing, 2);

    private static LeaseStore connection(CasStore records, VirtualScheduler process, long seed) {
        LeaseStore store = emulatedLeases(records, process, seed);
        // The first request also probes the store.
        assertThat(store.read("probed")).isCompleted();
        return store;
    }

    private static LeaseStore emulatedLeases(CasStore records, VirtualScheduler process, long seed) {
        return EmulationAccess.of(
                new EmulationAccess.Parts(records, new InlineLoop(process), DRIFT_BOUND, new SplittableRandom(seed)));
    }

    private LeaseStore connection(String name, long seed) {
        return connection(table.connect(), new VirtualScheduler(time, name), seed);
    }

    private static <A> A get(CompletionStage<A> answer) {
        assertThat(answer.toCompletableFuture()).isDone();
        return answer.toCompletableFuture().join();
    }

    private long hold(String key) {
        LeaseGrant grant = get(holder.grant(TTL_MILLIS));
        assertThat(get(holder.compareAndSet(key, 0, "v", grant.leaseId()))).isInstanceOf(CasResult.Written.class);
        return grant.leaseId();
    }

    private boolean sees(String key) {
        return get(observer.read(key)).isPresent();
    }

    @Test
    void aClientThatLosesEveryRaceForTheProbesStillStarts() {
        MemoryRecords records = table.connect();
        MemoryRecords rival = table.connect();
        AtomicInteger lost = new AtomicInteger();
        records.beforeReads(name -> records.beforeNextWrite(() ->
                rival.compareAndSet(name, get(rival.read(name)).version(), "rival " + lost.incrementAndGet(), "")));

        assertThat(get(emulatedLeases(records, observing, 3).read("e/k"))).isEmpty();
        assertThat(lost).hasValueGreaterThan(1);
    }

    @Test
    void anExceptionOfTheRecordStoreFailsTheStageWithItsClassAndMethod() {
        holderRecords.beforeReads(name -> {
            throw new NoClassDefFoundError("com/acme/Driver");
        });

        for (CompletionStage<?> asked : List.of(
                holder.read("e/k"),
                holder.list("e/", 1),
                holder.compareAndSet("e/k", 0, "v", 0),
                holder.delete("e/k", 1),
                holder.grant(TTL_MILLIS),
                holder.renew(1),
                holder.revoke(1))) {
            assertThat(asked.toCompletableFuture())
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(IllegalStateException.class)
                    .withMessageContaining(MemoryRecords.class.getName() + ".read");
        }
        holderRecords.beforeReads(name -> {});
        assertThat(get(holder.read("e/k"))).isEmpty();
    }

    @Test
    void aLeaseEndsAfterItWasSeenUnchangedForItsTimeToLivePlusDrift() {
        hold("e/k");
        assertThat(sees("e/k")).isTrue();

        time.runFor(NEARLY_OVER);
        assertThat(sees("e/k")).isTrue();
        time.runFor(MOMENT);
        assertThat(sees("e/k")).isFalse();
        assertThat(get(observer.list("e/", 10))).isEmpty();
    }

    @Test
    void theTimeToLiveCountsFromTheFirstObservation() {
        hold("e/k");
        time.runFor(Duration.ofHours(1));

        assertThat(sees("e/k")).isTrue();
        time.runFor(NEARLY_OVER);
        assertThat(sees("e/k")).isTrue();
    }

    @Test
    void anObservedRenewalRestartsTheTimeToLive() {
        long leaseId = hold("e/k");
        sees("e/k");
        time.runFor(NEARLY_OVER);
        assertThat(get(holder.renew(leaseId))).contains(TTL_MILLIS);
        time.runFor(MOMENT);

        assertThat(sees("e/k")).isTrue();
        time.runFor(NEARLY_OVER);
        assertThat(sees("e/k")).isTrue();
    }

    @Test
    void aRenewalIsOneRequest() {
        long leaseId = hold("e/k");
        Traffic before = table.traffic();

        get(holder.renew(leaseId));

        assertThat(table.traffic().since(before)).isEqualTo(new Traffic(0, 0, 1, 0));
    }

    @Test
    void theTimeAnObserverIsSuspendedDoesNotCount() {
        hold("e/k");
        sees("e/k");
        observing.suspend(Duration.ofHours(1).toNanos());
        time.runFor(Duration.ofHours(1));

        assertThat(sees("e/k")).isTrue();
    }

    @Test
    void aRenewalAndAnExpiryAtTheSameTimeExcludeEachOther() {
        long leaseId = hold("e/k");
        sees("e/k");
        time.runFor(NEARLY_OVER.plus(MOMENT));

        observerRecords.beforeNextWrite(
                () -> assertThat(get(holder.renew(leaseId))).isPresent());
        assertThat(sees("e/k")).isTrue();

        time.runFor(NEARLY_OVER.plus(MOMENT));
        holderRecords.beforeNextWrite(() -> assertThat(sees("e/k")).isFalse());
        assertThat(get(holder.renew(leaseId))).isEmpty();
        assertThat(sees("e/k")).isFalse();
    }

    /** Its renewals would cost as much as its polls, and nobody needs to know at once that it has died. */
    @Test
    void aLeaseThatWaitsIsWrittenOnceInFourTimesToLiveAndLastsFive() {
        long leaseId = hold("e/k");
        get(holder.renewStandby(leaseId));
        sees("e/k");
        Traffic before = table.traffic();

        for (int third = 1; third < 12; third++) {
            time.runFor(Duration.ofMillis(TTL_MILLIS / 3));
            assertThat(get(holder.renewStandby(leaseId))).contains(TTL_MILLIS);
        }
        assertThat(table.traffic().since(before).writes()).isZero();
        time.runFor(Duration.ofMillis(TTL_MILLIS / 3));
        assertThat(get(holder.renewStandby(leaseId))).contains(TTL_MILLIS);
        assertThat(table.traffic().since(before).writes()).isEqualTo(1);

        sees("e/k");
        time.runFor(Duration.ofMillis(5 * TTL_MILLIS));
        assertThat(sees("e/k")).isTrue();
        time.runFor(Duration.ofMillis(5 * TTL_MILLIS / 100 + 1));
        assertThat(sees("e/k")).isFalse();
    }

    /** Otherwise the late write would shorten the lease, and the holder would still count on five times to live. */
    @Test
    void aRenewalWithoutAnAnswerIsFollowedByAWriteAndNotByAPromise() {
        long leaseId = hold("e/k");
        get(holder.renewStandby(leaseId));
        CompletableFuture<Void> late = new CompletableFuture<>();
        holderRecords.delayNextWrite(late);
        CompletionStage<Optional<Long>> unanswered = holder.renew(leaseId);
        Traffic before = table.traffic();

        assertThat(get(holder.renewStandby(leaseId))).isPresent();

        assertThat(table.traffic().since(before).writes()).isEqualTo(1);
        late.complete(null);
        assertThat(get(unanswered)).isPresent();
    }

    @Test
    void aHolderThatLeadsAgainIsReplacedAfterOneTimeToLive() {
        long leaseId = hold("e/k");
        get(holder.renewStandby(leaseId));
        get(holder.renew(leaseId));
        sees("e/k");

        time.runFor(NEARLY_OVER.plus(MOMENT));
        assertThat(sees("e/k")).isFalse();
    }

    @Test
    void aLateRenewalNeitherRevivesALeaseNorChangesTheNextOneInItsRecord() {
        long first = get(holder.grant(TTL_MILLIS)).leaseId();
        get(holder.compareAndSet("e/k", 0, "v", first));
        get(observer.revoke(first));
        long second;
        do {
            second = get(observer.grant(TTL_MILLIS)).leaseId();
        } while (Math.floorMod(second - first, (long) Leases.LEASES_MAX) != 0);
        assertThat(second).isNotEqualTo(first);

        assertThat(get(holder.renew(first))).isEmpty();
        get(holder.revoke(first));
        assertThat(sees("e/k")).isFalse();
        assertThat(get(observer.renew(second))).isPresent();
        assertThat(get(holder.compareAndSet("e/k", 0, "v", first))).isEqualTo(new CasResult.NoSuchLease());
    }

    @Test
    void recordsOfEndedLeasesAreReused() {
        for (int i = 0; i < 1_000; i++) {
            get(holder.revoke(get(holder.grant(TTL_MILLIS)).leaseId()));
        }

        assertThat(table.names()).filteredOn(name -> name.startsWith("lease/")).hasSizeLessThanOrEqualTo(16);
    }

    /** Two processes with one lease would both lead. */
    @Test
    void leasesAfterTheRecordsWereDeletedAreOthers() {
        List<Long> leases = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            leases.add(get(connection("client-" + i, i).grant(TTL_MILLIS)).leaseId());
            table.deleteAll();
        }

        assertThat(leases).doesNotHaveDuplicates().allMatch(leaseId -> leaseId > 0);
    }

    /** Each client may have seen the record before, absent or with any other lease. */
    @Test
    void aLeaseInARecordThatWasDeletedIsNotTakenForAnEarlierOne() {
        for (int i = 0; i < 100; i++) {
            long leaseId = hold("e/k");
            assertThat(sees("e/k")).as("the key on lease %d", leaseId).isTrue();
            table.deleteAll();
        }
    }

    @Test
    void aThousandLeasesFindARecordEach() {
        List<Long> leases = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            leases.add(get(holder.grant(TTL_MILLIS)).leaseId());
        }

        assertThat(leases).doesNotHaveDuplicates();
    }

    @Test
    void theNextWriteRemovesTheKeysOfEndedLeases() {
        long leaseId = hold("e/ended");
        get(observer.revoke(leaseId));
        String record = KeysRecord.nameFor("e/ended");
        assertThat(table.content(record)).contains("e/ended");

        get(observer.compareAndSet("e/k", 0, "v", 0));

        assertThat(table.content(record)).doesNotContain("e/ended");
    }

    @Test
    void aWriteWhoseLeaseEndsMeanwhileFailsAndLeavesNoKey() {
        long leaseId = get(holder.grant(TTL_MILLIS)).leaseId();
        LeaseStore other = connection("other", 3);
        time.runFor(NEARLY_OVER);
        get(observer.compareAndSet("e/k", 0, "v", leaseId));
        observerRecords.beforeNextWrite(() -> get(holder.revoke(leaseId)));

        assertThat(observer.compareAndSet("e/j", 0, "v", leaseId).toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(StoreException.class)
                .withMessageContaining("ended while");
        assertThat(get(other.read("e/j"))).isEmpty();
    }

    @Test
    void aWriteIsRepeatedAfterACollision() {
        get(holder.compareAndSet("e/a", 0, "v", 0));
        holderRecords.beforeNextWrite(() -> get(observer.compareAndSet("e/b", 0, "v", 0)));
        CompletionStage<CasResult> swap = holder.compareAndSet("e/c", 0, "v", 0);
        time.runFor(Duration.ofSeconds(1));

        assertThat(get(swap)).isInstanceOf(CasResult.Written.class);
        assertThat(get(observer.list("e/", 10))).extracting(Entry::key).containsExactly("e/a", "e/b", "e/c");
    }

    /** Candidates of one process that campaign at a time would otherwise refuse each other. */
    @Test
    void changesThatComeDuringAWriteAreMadeTogetherByTheNextOne() {
        List<CompletionStage<CasResult>> swaps = new ArrayList<>();
        holderRecords.beforeNextWrite(() -> {
            for (int i = 0; i < 100; i++) {
                swaps.add(holder.compareAndSet("e/" + i, 0, "v", 0));
            }
        });
        Traffic before = table.traffic();
        get(holder.compareAndSet("e/first", 0, "v", 0));

        assertThat(swaps).hasSize(100).allMatch(swap -> get(swap) instanceof CasResult.Written);
        assertThat(get(observer.list("e/", 200))).hasSize(101);
        assertThat(table.traffic().since(before).writes()).isEqualTo(2);
        assertThat(table.traffic().since(before).refused()).isZero();
    }

    @Test
    void aListHasTheKeysOfOneDirectory() {
        for (String key : List.of("a/b/c/d", "a/b/e", "a/bf", "a/c", "x")) {
            get(holder.compareAndSet(key, 0, "v", 0));
        }

        assertThat(get(observer.list("a/", 10))).extracting(Entry::key).containsExactly("a/bf", "a/c");
        assertThat(get(observer.list("a/b", 10))).extracting(Entry::key).containsExactly("a/bf");
        assertThat(get(observer.list("", 10))).extracting(Entry::key).containsExactly("x");
    }

    /** Locks that are named by an id come and go. */
    @Test
    @Tag("slow")
    void recordsDoNotGrowWithTheNamesThatCameAndWent() {
        for (int i = 0; i < 100_000; i++) {
            Entry entry = ((CasResult.Written) get(holder.compareAndSet("locks/" + i + "/k", 0, "v", 0))).entry();
            assertThat(get(holder.delete(entry.key(), entry.creation()))).isTrue();
        }

        assertThat(table.names()).hasSizeLessThan(KeysRecord.RECORDS + 100);
        assertThat(table.names()).allMatch(name -> table.content(name).length() < 60);
    }

    @Test
    void aNameThatComesBackGetsALargerCreation() {
        long last = 0;
        for (int i = 0; i < 10; i++) {
            Entry entry = ((CasResult.Written) get(holder.compareAndSet("lock/k", 0, "v", 0))).entry();
            get(holder.delete(entry.key(), entry.creation()));
            assertThat(entry.creation()).isGreaterThan(last);
            last = entry.creation();
        }
    }

    @Test
    void theKeysOfADeadProcessAreRemovedByItsNeighbours() {
        hold("e/dead");
        for (int i = 0; i < 3; i++) {
            get(observer.compareAndSet("e/" + i, 0, "v", 0));
            time.runFor(NEARLY_OVER.plus(MOMENT));
        }

        assertThat(table.content(KeysRecord.nameFor("e/dead"))).doesNotContain("e/dead");
    }

    @Test
    void aKeyDetachedFromItsLeaseOutlivesTheLease() {
        long leaseId = hold("e/k");
        Entry held = get(holder.read("e/k")).orElseThrow();
        boolean[] done = new boolean[1];
        observerRecords.beforeReads(name -> {
            if (name.startsWith("lease/") && !done[0]) {
                done[0] = true;
                get(holder.compareAndSet("e/k", held.version(), "free", 0));
                get(holder.revoke(leaseId));
            }
        });

        assertThat(get(observer.read("e/k")).map(Entry::value)).contains("free");
        assertThat(done).containsExactly(true);
    }

    @Test
    void aRecordThatIsFullIsRefusedAndSaysSo() {
        String value = "x".repeat(LeaseStore.VALUE_BYTES_MAX);
        for (int i = 0; i < 3; i++) {
            assertThat(get(holder.compareAndSet("e/" + i, 0, value, 0))).isInstanceOf(CasResult.Written.class);
        }

        assertThat(holder.compareAndSet("e/3", 0, value, 0).toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(StoreException.class)
                .withMessageContaining("250000")
                .withMessageContaining("nothing was written");
        assertThat(get(holder.compareAndSet("e/3", 0, "short", 0))).isInstanceOf(CasResult.Written.class);
    }

    @Test
    void aRecordOfAnotherProgramIsRefused() {
        table.put(KeysRecord.nameFor("e/k"), "{\"json\": true}");

        assertThatThrownBy(() -> get(holder.read("e/k")))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(StoreException.class)
                .hasMessageContaining("table of its own");
    }

    @Test
    void aWatchReportsItsBeginningAndTheChangesOfItsKeysOnly() {
        get(holder.compareAndSet("e/k", 0, "v", 0));
        AtomicInteger calls = new AtomicInteger();
        Watch watch = observer.watch("e/", calls::incrementAndGet);
        time.runFor(Duration.ofSeconds(10));
        int begun = calls.get();
        assertThat(begun).isPositive();

        get(holder.compareAndSet("f/k", 0, "v", 0));
        get(holder.compareAndSet("e/d/k", 0, "v", 0));
        time.runFor(Duration.ofSeconds(10));
        assertThat(calls).hasValue(begun);

        get(holder.compareAndSet("e/j", 0, "v", 0));
        time.runFor(Duration.ofSeconds(10));
        assertThat(calls).hasValue(begun + 1);

        watch.close();
        get(holder.compareAndSet("e/i", 0, "v", 0));
        Traffic before = table.traffic();
        time.runFor(Duration.ofSeconds(10));
        assertThat(calls).hasValue(begun + 1);
        assertThat(table.traffic()).isEqualTo(before);
    }

    @Test
    void aWatchEndsTheLeaseOfADeadHolderAndReportsIt() {
        hold("e/leader");
        AtomicInteger calls = new AtomicInteger();
        observer.watch("e/leader", calls::incrementAndGet);
        time.runFor(Duration.ofMillis(TTL_MILLIS / 2));
        int begun = calls.get();

        time.runFor(Duration.ofMillis(TTL_MILLIS + 100));

        assertThat(calls.get()).isGreaterThan(begun);
        assertThat(table.content(KeysRecord.nameFor("e/leader"))).doesNotContain("e/leader");
    }

    /** The last renewal is seen after half a TTL at most, and one more passes until the lease is over. */
    @Test
    void aDeadLeaderIsNoticedWithinOneAndAHalfTimesToLive() {
        for (int phase = 0; phase < 20; phase++) {
            String key = "e" + phase + "/leader";
            long leaseId = hold(key);
            AtomicInteger calls = new AtomicInteger();
            Watch watch = observer.watch(key, calls::incrementAndGet);
            for (int third = 0; third < 30; third++) {
                time.runFor(Duration.ofMillis(TTL_MILLIS / 3));
                get(holder.renew(leaseId));
            }
            time.runFor(Duration.ofMillis(phase * TTL_MILLIS / 60));
            get(holder.renew(leaseId));
            int before = calls.get();

            assertThat(time.runUntil(() -> calls.get() > before, Duration.ofMillis(3 * TTL_MILLIS / 2 + 30)))
                    .as("the end of the lease is noticed, phase %d", phase)
                    .isTrue();
            watch.close();
        }
    }

    /** A dead member of a workload is noticed by one other, and its removal by all. */
    @Test
    void aClientWithAKeyInADirectoryObservesTheLeaseBeforeItsOwn() {
        LeaseStore third = connection("third", 3);
        List<LeaseStore> members = List.of(holder, observer, third);
        List<Long> leases = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            long leaseId = get(members.get(i).grant(3_600_000)).leaseId();
            leases.add(leaseId);
            get(members.get(i).compareAndSet("members/" + i, 0, "v", leaseId));
            members.get(i).watch("members/", () -> {});
        }
        time.runFor(Duration.ofMinutes(10).minusSeconds(1));
        List<String> read = new ArrayList<>();
        observerRecords.beforeReads(read::add);

        time.runFor(Duration.ofSeconds(10));

        assertThat(read)
                .contains("lease/" + Math.floorMod(leases.get(0), (long) Leases.LEASES_MAX))
                .doesNotContain("lease/" + Math.floorMod(leases.get(2), (long) Leases.LEASES_MAX));
    }

    @Test
    void aStoreThatIgnoresConditionsIsRefused() {
        CasStore careless = new MemoryRecords() {
            @Override
            public CompletionStage<Optional<String>> compareAndSet(
                    String name, String expectedVersion, String content, String summary) {
                put(name, content);
                return read(name).thenApply(found -> Optional.of(found.version()));
            }
        };
        LeaseStore store = emulatedLeases(careless, new VirtualScheduler(time, "any"), 1);

        for (int i = 0; i < 2; i++) {
            assertThat(store.grant(TTL_MILLIS).toCompletableFuture())
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(StoreException.class)
                    .withMessageContaining("ignores the conditions of writes");
        }
    }

    @Test
    void numbersGrowWithTheEpochAlthoughAFailoverHasLostWrites() {
        long[] epoch = new long[1];
        CasStore replicated = new MemoryRecords() {
            @Override
            public CompletionStage<VersionedRecord> read(String name) {
                return super.read(name)
                        .thenApply(found -> new VersionedRecord(found.content(), found.version(), epoch[0]));
            }
        };
        LeaseStore store = connection(replicated, new VirtualScheduler(time, "any"), 1);
        long before = ((CasResult.Written) get(store.compareAndSet("e/a", 0, "v", 0)))
                .entry()
                .creation();

        epoch[0] = 1;
        ((MemoryRecords) replicated).put(KeysRecord.nameFor("e/a"), KeysRecord.EMPTY.content());

        long after = ((CasResult.Written) get(store.compareAndSet("e/b", 0, "v", 0)))
                .entry()
                .creation();
        assertThat(after).isGreaterThan(before + 1_000_000);
    }
}
