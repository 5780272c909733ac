package io.mandate.formats.library;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Leadership;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.Term;
import io.mandate.election.partition.PartitionAdmin;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.partition.WorkloadState;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.node.EtcdClient;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import io.mandate.shedlock.MandateLockProvider;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.store.etcd.StoreGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;

/**
 * Writes the keys that the library keeps in a store: candidates, histories, slots, members, plans, settings, ShedLock's
 * locks, and the keys of a {@link StoreGuard}. They are saved while their writers run, as a crash leaves them.
 */
public final class KeysFixture {
    /** With so many partitions, a plan that has previous owners is compressed. */
    public static final int MANY_PARTITIONS = 16_384;

    private static final Duration TTL = Duration.ofHours(1);

    private KeysFixture() {}

    public static void write(Path target, Path scratch) throws Exception {
        try (LocalCluster cluster = LocalCluster.ofOne(scratch);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            EtcdStore store = cluster.store(LocalCluster.ONLY);
            EtcdClient client = cluster.client(LocalCluster.ONLY);
            writeElection(store, runtime);
            writeSlots(store, runtime);
            writeWorkload(
                    PartitionedWorkload.of(store, "orders", 6).runtime(runtime).historyLength(4), store, "orders", 4);
            writeWorkload(
                    PartitionedWorkload.of(store, "events", MANY_PARTITIONS).runtime(runtime), store, "events", 1);
            writeLocks(new MandateLockProvider(store));

            // Histories are written in the background.
            eventually("the store is at rest", () -> {
                long before = client.all().getHeader().getRevision();
                Files.write(target.resolve("expected.txt"), describe(store));
                KeyDump.save(client, target.resolve("keys.jsonl"));
                return client.all().getHeader().getRevision() == before;
            });
        }
    }

    /** What the library reports about the election and the workloads, and where it sends keys and elections. */
    public static List<String> describe(LeaseStore store) {
        List<String> lines = new ArrayList<>();
        try (Election billing =
                Election.on(store).name("billing").candidate("reader").join()) {
            lines.add("leader " + billing.leader().join());
            lines.add("candidates " + billing.candidates().join());
            billing.history().join().forEach(term -> lines.add(term.toString()));
        }
        for (String workload : List.of("orders", "events")) {
            PartitionAdmin admin = PartitionedWorkload.admin(store, workload);
            WorkloadState state = (workload.equals("orders") ? admin.detailedState() : admin.state()).join();
            lines.add(workload + " paused=" + state.paused() + " partitions="
                    + state.partitions().size());
            state.members().forEach(member -> lines.add(member.toString()));
            state.partitions().stream()
                    .filter(partition ->
                            partition.planned().isPresent() || partition.owner().isPresent())
                    .forEach(partition -> lines.add(partition.toString()));
        }
        PartitionedWorkload events = PartitionedWorkload.of(store, "events", MANY_PARTITIONS);
        Stream.of("a", "order-4711", "größer als €")
                .forEach(key -> lines.add(
                        key + " partition=" + events.partitionOf(key) + " group=" + EtcdStore.groupOf(key, 16)));
        return lines;
    }

    /** The name of the file that proves to a successor that the candidates of this process are dead. Needs Linux. */
    public static String processMarkFile() throws IOException {
        Path marks = Path.of(
                System.getProperty("java.io.tmpdir"),
                "mandate-processes-" + Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        try (Stream<Path> files = Files.list(marks)) {
            // A name begins with its time, and an earlier process may have had the same id.
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name ->
                            name.matches(".*\\." + ProcessHandle.current().pid() + "\\.\\d+"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    private static ElectionBuilder candidate(LeaseStore store, ElectionRuntime runtime, String election, String name) {
        return Election.on(store)
                .runtime(runtime)
                .name(election)
                .candidate(name)
                .ttl(TTL);
    }

    private static void writeElection(EtcdStore store, ElectionRuntime runtime) {
        Election first = candidate(store, runtime, "billing", "first").join();
        first.lead().join().release().join();
        eventually(
                "the first term has ended",
                () -> first.history().join().stream().anyMatch(term -> term.to().isPresent()));

        Election second = candidate(store, runtime, "billing", "zweiter Kandidat ü")
                .priority(5)
                .join();
        Term term = Terms.lead(second);
        candidate(store, runtime, "billing", "waiting")
                .priority(2)
                .join()
                .lead()
                .thenAccept(Leadership::release);
        eventually("a candidate waits", () -> second.candidates().join().size() == 2);
        eventually("the second term has begun", () -> second.history().join().size() == 2);

        StoreGuard guard = StoreGuard.on(store, "shop");
        GuardedLedger.RESULTS.forEach((id, result) -> guard.once(term, id, changes -> {
            changes.put("shop/" + id, "done");
            return result;
        }));
    }

    private static void writeSlots(LeaseStore store, ElectionRuntime runtime) throws Exception {
        Schedule soon = Schedule.fixedDelay(Schedule.PERIOD_MIN);
        for (boolean named : List.of(false, true)) {
            try (Election election =
                    candidate(store, runtime, "reports", "scheduler").join()) {
                CompletableFuture<Instant> ran = new CompletableFuture<>();
                ScheduleBuilder builder = election.schedule(soon);
                LeaderSchedule schedule =
                        (named ? builder.name("weekly") : builder).start((term, slot) -> ran.complete(slot));
                ran.get();
                schedule.close();
            }
        }
    }

    /** Three members share the workload, and one of them leaves. Then an operator sets all that can be set. */
    private static void writeWorkload(PartitionedWorkload workload, LeaseStore store, String name, int capacity) {
        PartitionAdmin admin = PartitionedWorkload.admin(store, name);
        List<PartitionMembership> members = new ArrayList<>();
        for (int host = 1; host <= 3; host++) {
            PartitionMembership member = workload.member("host-" + host)
                    .weight(host == 1 ? 2 : 1)
                    .capacity(capacity)
                    .zone("zone-" + host)
                    .label("url", "http://host-" + host + ".example/?a=b")
                    .ttl(TTL)
                    .rebalanceDelay(Duration.ZERO)
                    .join(partition -> partition.term().resignRequested().get());
            members.add(member);
            eventually(
                    "host-" + host + " owns a partition", () -> !member.owned().isEmpty());
        }
        members.get(2).close();
        awaitPlanWithout("host-3", admin);
        admin.pause().join();
        admin.pin(5, "host-2").join();
        admin.drain("host-9").join();
        eventually("the pin holds", () -> members.get(1).owned().containsKey(5));
    }

    private static void awaitPlanWithout(String member, PartitionAdmin admin) {
        eventually(
                "the partitions of " + member + " have moved",
                () -> admin.state().join().partitions().stream()
                        .allMatch(partition -> partition.planned().equals(partition.owner())));
    }

    private static void writeLocks(MandateLockProvider locks) {
        take(locks, Instant.now(), "held für/100 years", Duration.ofDays(36_500));
        take(locks, Instant.parse("2020-01-01T00:00:00Z"), "expired", Duration.ofMinutes(1));
    }

    private static void take(MandateLockProvider locks, Instant from, String name, Duration atMost) {
        if (locks.lock(new LockConfiguration(from, name, atMost, Duration.ZERO)).isEmpty()) {
            throw new IllegalStateException("lock " + name + " was refused in an empty store");
        }
    }
}
