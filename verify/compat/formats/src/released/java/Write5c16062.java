import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Term;
import io.mandate.election.guard.file.FileEffect;
import io.mandate.election.guard.file.FileVersion;
import io.mandate.election.guard.file.VersionedFile;
import io.mandate.election.guard.http.Content;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.partition.PartitionControl;
import io.mandate.election.partition.PartitionShare;
import io.mandate.election.partition.Partitions;
import io.mandate.election.partition.WorkloadState;
import io.mandate.election.schedule.LeaderSchedule;
import io.mandate.election.schedule.Missed;
import io.mandate.election.schedule.Schedule;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.files.FileTrees;
import io.mandate.formats.node.EtcdClient;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.stores.Database;
import io.mandate.formats.stores.HttpStore;
import io.mandate.formats.stores.ObjectProtocol;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.store.etcd.StoreGuard;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Does with the library of 5c16062 what {@code KeysFixture} and {@code GuardedLedger} do with later ones. Maven does
 * not compile this file: the script {@code write} runs it as a source file, with the jars of that release.
 */
public final class Write5c16062 {
    private static final Duration TTL = Duration.ofHours(1);
    private static final Map<String, String> RESULTS =
            new TreeMap<>(Map.of("invoice 1 ü", "paid: 12 €\nthanks", "invoice 2", ""));

    private Write5c16062() {}

    public static void main(String[] arguments) throws Exception {
        Path target = Files.createDirectory(Path.of(arguments[0]));
        Path scratch = Files.createTempDirectory("mandate-fixtures");
        int status = 1;
        try {
            writeGuards(Files.createDirectory(target.resolve("guards")));
            writeKeys(Files.createDirectory(target.resolve("keys")), scratch);
            status = 0;
        } catch (Exception failed) {
            failed.printStackTrace();
        } finally {
            FileTrees.delete(scratch);
            // The candidates are still running, and their node has stopped.
            Runtime.getRuntime().halt(status);
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        Instant end = Instant.now().plusSeconds(120);
        while (!condition.call()) {
            if (Instant.now().isAfter(end)) {
                throw new IllegalStateException("a condition did not hold within two minutes");
            }
            Thread.sleep(50);
        }
    }

    private static ElectionBuilder candidate(LeaseStore store, String election, String name) {
        return Election.on(store).name(election).candidate(name).ttl(TTL);
    }

    private static Term term(long token) {
        InMemoryStore store = SimulatedStore.inMemory();
        for (int filler = 0; ; filler++) {
            store.compareAndSet("filler/" + filler, 0, "", 0)
                    .toCompletableFuture()
                    .join();
            if (store.read("filler/" + filler)
                            .toCompletableFuture()
                            .join()
                            .orElseThrow()
                            .creation()
                    == token - 1) {
                return candidate(store, "billing/eu wést", "writer")
                        .historyLength(0)
                        .join()
                        .lead()
                        .join()
                        .term();
            }
        }
    }

    private static void writeGuards(Path target) throws Exception {
        Term earlier = term(30);
        Term term = term(40);

        VersionedFile file =
                VersionedFile.at(Files.createDirectory(target.resolve("file")).resolve("ledger"));
        file.update(earlier, none -> "first\n".getBytes(StandardCharsets.UTF_8));
        RESULTS.forEach((id, result) -> file.once(
                term,
                id,
                present -> FileEffect.of(present.map(FileVersion::text).orElseThrow() + id + "\n", result)));

        // Objects did not remember operations yet.
        try (HttpStore server = new HttpStore(new ObjectProtocol())) {
            ObjectGuard guard = ObjectGuard.on(HttpClient.newHttpClient()).build();
            URI object = server.uri().resolve("/ledger");
            guard.update(earlier, object, none -> Content.utf8("first\n"));
            for (String id : RESULTS.keySet()) {
                guard.update(
                        term,
                        object,
                        present -> Content.utf8(present.orElseThrow().content().utf8() + id + "\n"));
            }
            server.save(target.resolve("object.json"));
        }

        writeTables(Database.h2(), earlier, term, target.resolve("h2.sql"));
        writeTables(Database.postgresql(), earlier, term, target.resolve("postgresql.sql"));
    }

    private static void writeTables(Database database, Term earlier, Term term, Path fixture) throws Exception {
        try (database) {
            JdbcGuard guard = JdbcGuard.on(database.source()).resource("ledger").build();
            guard.createTables();
            database.execute(Database.LEDGER);
            guard.write(earlier, connection -> {
                Database.appendToLedger(connection, "first\n");
                return "";
            });
            for (String id : RESULTS.keySet()) {
                guard.write(term, id, connection -> {
                    Database.appendToLedger(connection, id + "\n");
                    return RESULTS.get(id);
                });
            }
            database.save(fixture);
        }
    }

    private static URI freeUrl() throws Exception {
        try (ServerSocket socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            return URI.create("http://127.0.0.1:" + socket.getLocalPort());
        }
    }

    private static void writeKeys(Path target, Path scratch) throws Exception {
        try (Node node = Node.start(NodeOptions.builder("only", scratch.resolve("node"))
                .listenClientUrls(List.of(freeUrl()))
                .listenPeerUrl(freeUrl())
                .build())) {
            node.ready().get();
            EtcdStore store = EtcdStore.on(node.inProcess().channel());
            EtcdClient client = new EtcdClient(node.inProcess().channel(), 0, "");
            Election billing = writeElection(store);
            writeSlot(store);
            writeWorkload(Partitions.of(store, "orders", 6).historyLength(4), Partitions.control(store, "orders"), 4);
            writeWorkload(Partitions.of(store, "events", 16_384), Partitions.control(store, "events"), 1);
            await(() -> {
                long before = client.all().getHeader().getRevision();
                Files.write(target.resolve("expected.txt"), describe(store, billing));
                KeyDump.save(client, target.resolve("keys.jsonl"));
                return client.all().getHeader().getRevision() == before;
            });
        }
    }

    private static Election writeElection(EtcdStore store) throws Exception {
        Election first = candidate(store, "billing", "first").join();
        first.lead().join().release().join();
        await(() -> first.history().join().stream().anyMatch(term -> term.to().isPresent()));

        Election second =
                candidate(store, "billing", "zweiter Kandidat ü").priority(5).join();
        Term term = second.lead().join().term();
        candidate(store, "billing", "waiting").priority(2).join().lead();
        await(() -> second.candidates().join().size() == 2
                && second.history().join().size() == 2);

        StoreGuard guard = StoreGuard.on(store, "shop");
        RESULTS.forEach((id, result) -> guard.once(term, id, changes -> {
            changes.put("shop/" + id, "done");
            return result;
        }));
        return second;
    }

    private static void writeSlot(LeaseStore store) throws Exception {
        try (Election election = candidate(store, "reports", "scheduler").join()) {
            CompletableFuture<Instant> ran = new CompletableFuture<>();
            LeaderSchedule schedule = LeaderSchedule.start(
                    store,
                    election,
                    Schedule.fixedDelay(Duration.ofSeconds(1)),
                    Missed.SKIP,
                    (term, slot) -> ran.complete(slot));
            ran.get();
            await(() -> !store.read("mandate/schedule/reports")
                    .toCompletableFuture()
                    .join()
                    .orElseThrow()
                    .value()
                    .endsWith("-"));
            schedule.close();
        }
    }

    private static void writeWorkload(Partitions workload, PartitionControl control, int capacity) throws Exception {
        List<PartitionShare> members = new ArrayList<>();
        for (int host = 1; host <= 3; host++) {
            PartitionShare member = workload.member("host-" + host)
                    .weight(host == 1 ? 2 : 1)
                    .capacity(capacity)
                    .zone("zone-" + host)
                    .ttl(TTL)
                    .settle(Duration.ZERO)
                    .join(partition -> partition.term().resignRequested().get());
            members.add(member);
            await(() -> !member.owned().isEmpty());
        }
        members.get(2).close();
        await(() -> control.state(false).join().partitions().stream()
                .allMatch(partition -> partition.planned().equals(partition.owner())));
        control.pause().join();
        control.pin(5, "host-2").join();
        control.drain("host-9").join();
        await(() -> members.get(1).owned().containsKey(5));
    }

    private static List<String> describe(LeaseStore store, Election billing) {
        List<String> lines = new ArrayList<>();
        lines.add("leader " + billing.leader().join());
        lines.add("candidates " + billing.candidates().join());
        billing.history().join().forEach(term -> lines.add(term.toString()));
        for (String workload : List.of("orders", "events")) {
            WorkloadState state = Partitions.control(store, workload)
                    .state(workload.equals("orders"))
                    .join();
            lines.add(workload + " paused=" + state.paused() + " partitions="
                    + state.partitions().size());
            // The members are left out: later releases register them under other keys, and do not see these.
            state.partitions().stream()
                    .filter(partition ->
                            partition.planned().isPresent() || partition.owner().isPresent())
                    .forEach(partition -> lines.add(partition.toString()));
        }
        Partitions events = Partitions.of(store, "events", 16_384);
        for (String key : List.of("a", "order-4711", "größer als €")) {
            lines.add(key + " partition=" + events.partitionOf(key) + " group=" + EtcdStore.groupOf(key, 16));
        }
        return lines;
    }
}
