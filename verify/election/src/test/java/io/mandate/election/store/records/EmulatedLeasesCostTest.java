package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.LockHandle;
import io.mandate.election.Schedule;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import io.mandate.testkit.internal.tools.InMemoryCasStore.Traffic;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What elections cost on a store without leases that answers after 5 ms: requests for each second in which nothing
 * happens. Databases in clouds are paid by the request. In virtual time, so the numbers are the same in each run.
 */
@Tag("slow")
class EmulatedLeasesCostTest {
    private static final Duration SETTLING = Duration.ofMinutes(2);
    private static final Duration MEASURED = Duration.ofMinutes(1);

    private long latencyNanos = 5_000_000;
    private final VirtualTime time = new VirtualTime();
    private final InMemoryCasStore records = new InMemoryCasStore(answer -> time.after(latencyNanos, answer));
    private final List<VirtualScheduler> processes = new ArrayList<>();
    private final List<LeaseStore> stores = new ArrayList<>();
    private final List<CompletableFuture<Leadership>> leads = new ArrayList<>();

    private void start(int count) {
        for (int i = 0; i < count; i++) {
            VirtualScheduler process = new VirtualScheduler(time, "process-" + i);
            processes.add(process);
            stores.add(process.emulatedLeases(records.connect(), 0.01, i));
        }
    }

    private void campaign(int process, String name, Duration ttl) {
        Election election = processes
                .get(process)
                .election(stores.get(process), process)
                .name(name)
                .candidate("process-" + process)
                .ttl(ttl)
                .executor(new VirtualExecutor(processes.get(process)))
                .join();
        leads.add(election.lead());
    }

    private double idleRequestsPerSecond(String what) {
        time.runFor(SETTLING);
        Traffic before = records.traffic();
        time.runFor(MEASURED);
        Traffic idle = records.traffic().since(before);
        System.out.printf(
                "%s: %.1f requests/s: %.1f reads of %.1f records, %.1f writes, %d refused%n",
                what,
                (double) idle.requests() / MEASURED.toSeconds(),
                (double) idle.reads() / MEASURED.toSeconds(),
                (double) idle.recordsRead() / Math.max(1, idle.reads()),
                (double) idle.writes() / MEASURED.toSeconds(),
                idle.refused());
        return (double) idle.requests() / MEASURED.toSeconds();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 10})
    void oneElectionWithThreeCandidates(int ttlSeconds) {
        start(3);
        for (int i = 0; i < 3; i++) {
            campaign(i, "billing", Duration.ofSeconds(ttlSeconds));
        }

        assertThat(idleRequestsPerSecond("1 election, 3 candidates, TTL " + ttlSeconds + " s"))
                .isLessThanOrEqualTo(9.0 / ttlSeconds + 0.2);
        assertThat(leads).filteredOn(CompletableFuture::isDone).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 10})
    void oneElectionWithTenCandidates(int ttlSeconds) {
        start(10);
        for (int i = 0; i < 10; i++) {
            campaign(i, "billing", Duration.ofSeconds(ttlSeconds));
        }

        assertThat(idleRequestsPerSecond("1 election, 10 candidates, TTL " + ttlSeconds + " s"))
                .isLessThanOrEqualTo(12);
        assertThat(leads).filteredOn(CompletableFuture::isDone).hasSize(1);
    }

    @Test
    void aNightlyJobInThreeProcesses() {
        start(3);
        for (int i = 0; i < 3; i++) {
            processes
                    .get(i)
                    .election(stores.get(i), i)
                    .name("shop")
                    .candidate("process-" + i)
                    .ttl(Duration.ofSeconds(5))
                    .executor(new VirtualExecutor(processes.get(i)))
                    .join()
                    .schedule(Schedule.cron("0 0 3 * * *", ZoneOffset.UTC))
                    .start((term, slot) -> {});
        }

        assertThat(idleRequestsPerSecond("1 job, 3 processes")).isLessThanOrEqualTo(2.1);
    }

    /** A read and a write to enter, a list, two reads and a write to leave; a few for the lease and the origin. */
    @Test
    void anUncontendedLockTakesSixRequests() {
        start(1);
        DistributedLock lock = processes
                .get(0)
                .election(stores.get(0), 0)
                .name("stock")
                .executor(new VirtualExecutor(processes.get(0)))
                .lock();
        int calls = 100;
        Traffic before = records.traffic();

        for (int call = 0; call < calls; call++) {
            CompletableFuture<LockHandle> held = lock.acquireAsync();
            assertThat(time.runUntil(held::isDone, MEASURED)).isTrue();
            time.runFor(Duration.ofMillis(10));
            CompletableFuture<?> released = held.join().unlock();
            assertThat(time.runUntil(released::isDone, MEASURED)).isTrue();
        }

        assertThat(records.traffic().since(before).requests()).isLessThan(6L * calls + calls / 2);
    }

    @Test
    void aHundredElectionsInThreeProcesses() {
        start(3);
        for (int election = 0; election < 100; election++) {
            for (int i = 0; i < 3; i++) {
                campaign((election + i) % 3, "billing-" + election, Duration.ofSeconds(2));
            }
        }

        assertThat(idleRequestsPerSecond("100 elections, 3 processes")).isLessThanOrEqualTo(12);
        assertThat(leads).filteredOn(CompletableFuture::isDone).hasSize(100);
    }

    /** Two clients create keys in the same hundred directories, far from the store. */
    @Test
    void batchesOfAHundredWritesCollideAndSucceed() {
        start(2);
        List<CompletableFuture<List<CasResult>>> batches = new ArrayList<>();
        latencyNanos = 100_000_000;
        for (int i = 0; i < 2; i++) {
            String client = "/client-" + i;
            batches.add(stores.get(i)
                    .compareAndSetAll(
                            IntStream.range(0, LeaseStore.BATCH_MAX)
                                    .mapToObj(name -> new ConditionalPut("locks/" + name + client, 0, "v"))
                                    .toList(),
                            0)
                    .toCompletableFuture());
        }
        time.runFor(Duration.ofSeconds(10));

        assertThat(batches).allSatisfy(batch -> assertThat(batch.join()).allMatch(CasResult.Written.class::isInstance));
    }

    @Test
    void aHundredPartitionsOnFiveMembers() {
        start(5);
        for (int i = 0; i < 5; i++) {
            processes
                    .get(i)
                    .workload(stores.get(i), "orders", 100, i)
                    .member("member-" + i)
                    .ttl(Duration.ofSeconds(5))
                    .executor(new VirtualExecutor(processes.get(i)))
                    .joinAsync(partition -> partition.drainRequested().thenApply(asked -> null));
        }

        assertThat(idleRequestsPerSecond("100 partitions, 5 members")).isLessThanOrEqualTo(15);
        // Refused writes are paid like others. Most collide at the start, when all members join at once.
        Traffic all = records.traffic();
        assertThat(all.refused()).as("refused writes in %s", all).isLessThanOrEqualTo(all.writes() / 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 10})
    void aLeaderAndTheNextThatDieTogetherAreReplacedAfterAboutTwoTtls(int ttlSeconds) {
        Duration ttl = Duration.ofSeconds(ttlSeconds);
        SplittableRandom random = new SplittableRandom(ttlSeconds);
        int rounds = 30;
        start(2 * rounds + 1);
        campaign(0, "billing", ttl);
        DoubleSummaryStatistics ttls = new DoubleSummaryStatistics();
        for (int leader = 0; leader < 2 * rounds; leader += 2) {
            for (int next = leader + 1; next <= leader + 2; next++) {
                time.runFor(ttl.plusNanos(random.nextLong(ttl.toNanos())));
                campaign(next, "billing", ttl);
            }
            time.runFor(ttl.multipliedBy(10).plusNanos(random.nextLong(4 * ttl.toNanos())));
            processes.get(leader).kill();
            processes.get(leader + 1).kill();
            long killedNanos = time.nanos();
            assertThat(time.runUntil(leads.get(leader + 2)::isDone, ttl.multipliedBy(10)))
                    .isTrue();
            ttls.accept((double) (time.nanos() - killedNanos) / ttl.toNanos());
        }

        System.out.println("TTLs without a leader: " + ttls);
        assertThat(ttls.getMax()).isLessThan(2.2);
    }
}
