package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.stores.emulation.EmulationAccess;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Watch;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Emulated leases on a database whose failovers lose the latest commits. */
class LostCommitsTest {
    private static final long TTL_MILLIS = 1_000;

    /** A log of commits, with the epoch as a part of each version. */
    private static final class Database implements CasStore {
        private final List<Map.Entry<String, String>> log = new ArrayList<>();
        private long epoch;
        private int promotedAt;

        /** The standby has followed the last primary, so it has all commits of earlier epochs. */
        void failOver(int lostCommits) {
            promotedAt = Math.max(promotedAt, log.size() - lostCommits);
            log.subList(promotedAt, log.size()).clear();
            epoch++;
        }

        /** A backup is put back, which begins no epoch. Empty commits keep later versions apart from lost ones. */
        void restore(int lostCommits) {
            log.subList(log.size() - lostCommits, log.size()).replaceAll(lost -> Map.entry("", ""));
        }

        private VersionedRecord find(String name) {
            for (int at = log.size() - 1; at >= 0; at--) {
                if (log.get(at).getKey().equals(name)) {
                    return new VersionedRecord(log.get(at).getValue(), epoch + "/" + at, epoch);
                }
            }
            return new VersionedRecord("", epoch + "/none", epoch);
        }

        @Override
        public CasGuarantees guarantees() {
            return CasGuarantees.of("a database", true);
        }

        @Override
        public CompletionStage<VersionedRecord> read(String name) {
            return CompletableFuture.completedFuture(find(name));
        }

        @Override
        public CompletionStage<Optional<String>> compareAndSet(
                String name, String expectedVersion, String content, String summary) {
            if (!find(name).version().equals(expectedVersion)) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            log.add(Map.entry(name, content));
            return CompletableFuture.completedFuture(Optional.of(find(name).version()));
        }

        @Override
        public void close() {}
    }

    private final VirtualTime time = new VirtualTime();
    private final Database database = new Database();
    private final LeaseStore holder = connect(1);
    private final LeaseStore observer = connect(2);

    private LeaseStore connect(long seed) {
        LeaseStore store = EmulationAccess.of(new EmulationAccess.Parts(
                database, new InlineLoop(new VirtualScheduler(time, "process")), 0.01, new SplittableRandom(seed)));
        get(store.read("probed"));
        return store;
    }

    private static <A> A get(CompletionStage<A> answer) {
        assertThat(answer.toCompletableFuture()).isDone();
        return answer.toCompletableFuture().join();
    }

    private long grant() {
        return get(holder.grant(TTL_MILLIS)).leaseId();
    }

    private Entry create(String key, long lease) {
        return ((CasResult.Written) get(holder.compareAndSet(key, 0, "v", lease))).entry();
    }

    private void delete(Entry entry) {
        get(holder.delete(entry.key(), entry.creation()));
    }

    private List<String> keys() {
        return get(observer.list("e/", LeaseStore.LIST_MAX)).stream()
                .map(Entry::key)
                .toList();
    }

    @Test
    void aLostDeletionIsRepeatedAndTheLeaseLives() {
        long lease = grant();
        create("e/kept", lease);
        delete(create("e/deleted", lease));

        database.failOver(1);

        assertThat(keys()).containsExactly("e/kept", "e/deleted");
        assertThat(get(holder.renew(lease))).isPresent();
        assertThat(keys()).containsExactly("e/kept");
    }

    @Test
    void noLeaseGetsTheIdOfOneThatARestoreHasLost() {
        grantAndRevoke(300);
        int backedUp = database.log.size();
        List<Long> lost = grantAndRevoke(50);

        database.restore(database.log.size() - backedUp);

        assertThat(grantAndRevoke(50)).doesNotContainAnyElementsOf(lost);
    }

    private List<Long> grantAndRevoke(int leases) {
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < leases; i++) {
            ids.add(grant());
            holder.revoke(ids.get(i)).toCompletableFuture().join();
        }
        return ids;
    }

    @Test
    void aDeletionThatARestoreHasUndoneIsRepeated() {
        long lease = grant();
        Entry released = create("e/deleted", lease);
        get(holder.renew(lease));
        delete(released);

        database.restore(2);

        assertThat(keys()).containsExactly("e/deleted");
        assertThat(get(holder.renew(lease))).isPresent();
        assertThat(keys()).isEmpty();
    }

    @Test
    void aLeaseEndsIfTheRenewalAfterADeletionIsLost() {
        long lease = grant();
        delete(create("e/deleted", lease));
        get(holder.renew(lease));

        database.failOver(2);

        assertThat(get(holder.renew(lease))).isEmpty();
        assertThat(keys()).containsExactly("e/deleted");
        time.runFor(Duration.ofMillis(2 * TTL_MILLIS));
        assertThat(get(holder.renew(lease))).isEmpty();
        assertThat(keys()).isEmpty();
    }

    @Test
    void aHolderSeesTheKeysOfItsAbandonedLeaseGo() {
        long lease = grant();
        delete(create("e/deleted", lease));
        get(holder.renew(lease));
        database.restore(2);

        assertWatchOfHolderSeesTheEnd(lease, "e/deleted", () -> {});
    }

    @Test
    void aHolderSeesTheKeysOfItsRevokedLeaseGo() {
        long lease = grant();
        create("e/key", lease);

        assertWatchOfHolderSeesTheEnd(lease, "e/key", () -> get(observer.revoke(lease)));
    }

    /** A candidate on the holder's next lease waits behind such a key, and nobody else observes it. */
    private void assertWatchOfHolderSeesTheEnd(long lease, String key, Runnable endLease) {
        AtomicInteger changes = new AtomicInteger();
        assertThat(get(holder.read(key))).isPresent();
        Watch watch = holder.watch(key, changes::incrementAndGet);
        endLease.run();
        assertThat(get(holder.renew(lease))).isEmpty();
        changes.set(0);

        time.runFor(Duration.ofMillis(3 * TTL_MILLIS));

        assertThat(changes).hasPositiveValue();
        assertThat(keys()).isEmpty();
        watch.close();
    }

    @Test
    void aLeaseLivesIfOnlyLaterRenewalsAreLost() {
        long lease = grant();
        delete(create("e/deleted", lease));
        get(holder.renew(lease));
        get(holder.renew(lease));

        database.failOver(1);

        assertThat(get(holder.renew(lease))).isPresent();
    }

    @Test
    void noLeaseGetsTheIdOfALostOne() {
        LeaseStore twin = connect(1); // chooses the same record
        long lost = grant();

        database.failOver(1);

        assertThat(get(twin.grant(TTL_MILLIS)).leaseId()).isNotEqualTo(lost);
        assertThat(get(holder.renew(lost))).isEmpty();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 200);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noDeletedKeyStaysOnALeaseThatIsRenewed(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Entry> created = new ArrayList<>();
        List<Entry> deleted = new ArrayList<>();
        long lease = grant();
        for (int step = 0; step < 60; step++) {
            int choice = random.nextInt(10);
            if (choice < 3) {
                if (get(holder.compareAndSet("e/" + step, 0, "v", lease)) instanceof CasResult.Written written) {
                    created.add(written.entry());
                }
            } else if (choice < 6 && !created.isEmpty()) {
                deleted.add(created.remove(random.nextInt(created.size())));
                delete(deleted.getLast());
            } else if (choice == 6) {
                database.failOver(random.nextInt(6));
            } else if (get(holder.renew(lease)).isEmpty()) {
                lease = grant();
            }
        }

        long renewed = get(holder.renew(lease)).isPresent() ? lease : 0;

        assertThat(get(observer.list("e/", LeaseStore.LIST_MAX)))
                .filteredOn(entry -> entry.leaseId() == renewed)
                .noneMatch(deleted::contains);
    }
}
