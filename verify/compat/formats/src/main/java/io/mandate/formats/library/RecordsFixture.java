package io.mandate.formats.library;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.stores.Database;
import io.mandate.formats.stores.RecordServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Writes the records of emulated leases and of their keys, in the layout of a store without leases.
 *
 * <p>The election {@code billing} has a leader with a long lease. The election {@code reports} has had a leader. The
 * leader of {@code crashed} has a lease that a test can wait out, because nobody renews it in a loaded fixture.
 */
public final class RecordsFixture {
    public static final Duration LONG_TTL = Duration.ofHours(1);

    /** The fixture of {@link #writeBoundLease}. */
    public static final String BOUND = "postgresql-bound.sql";

    private RecordsFixture() {}

    public static Path expected(RecordServer.Kind kind, Path fixtures) {
        return fixtures.resolve(kind.lowerCase() + "-expected.txt");
    }

    /**
     * Writes the records of one kind of store, and what they are expected to say.
     *
     * @param crashedTtl that of the leader of {@code crashed}, unless the store allows only longer ones
     */
    public static void write(RecordServer.Kind kind, Path fixtures, Path scratch, Duration crashedTtl)
            throws Exception {
        try (RecordServer server = kind.start(scratch);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            LeaseStore store = server.store();
            writeKeys(store);
            Election reports = candidate(store, runtime, "reports", LONG_TTL);
            reports.lead().join().release().join();
            eventually(
                    "the term has ended in the history",
                    () -> reports.history().join().stream()
                            .anyMatch(term -> term.to().isPresent()));
            lead(candidate(store, runtime, "billing", LONG_TTL));
            Files.write(expected(kind, fixtures), describe(store));
            lead(candidate(
                    store,
                    runtime,
                    "crashed",
                    Duration.ofMillis(
                            Math.max(crashedTtl.toMillis(), store.guarantees().ttlMillisMin()))));
            // A grant may take the record of an ended lease, so only the last one to end is certain to remain.
            await(store.revoke(await(store.grant(LONG_TTL.toMillis())).leaseId()));
            server.content().save(kind.in(fixtures));
        }
    }

    /** The leader of {@code billing} has a long lease with early take-over, which names a connection to PostgreSQL. */
    public static void writeBoundLease(Path fixture) throws Exception {
        Database database = Database.postgresql();
        try (RecordServer server = RecordServer.of(database);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            lead(Election.on(server.store())
                    .runtime(runtime)
                    .name("billing")
                    .candidate("released")
                    .ttl(LONG_TTL)
                    .earlyTakeOver(Duration.ofMillis(150))
                    .join());
            eventually("the lease names a connection", () -> {
                database.save(fixture);
                return Files.readString(fixture).contains("@");
            });
        }
    }

    private static void lead(Election election) {
        Terms.lead(election);
        eventually(
                "the term is in the history", () -> !election.history().join().isEmpty());
    }

    private static Election candidate(LeaseStore store, ElectionRuntime runtime, String election, Duration ttl) {
        return Election.on(store)
                .runtime(runtime)
                .name(election)
                .candidate("released")
                .ttl(ttl)
                .join();
    }

    private static void writeKeys(LeaseStore store) {
        long lives = await(store.grant(LONG_TTL.toMillis())).leaseId();
        long ends = await(store.grant(LONG_TTL.toMillis())).leaseId();
        Entry first = put(store, "settings/changed", 0, "first", 0);
        put(store, "settings/changed", first.version(), "second: 3 ü€ \"quoted\"\n", 0);
        put(store, "settings/empty", 0, "", 0);
        put(store, "settings/leased", 0, "lives", lives);
        put(store, "settings/revoked", 0, "gone", ends);
        await(store.renew(lives));
        await(store.revoke(ends));
        await(store.delete(
                "settings/deleted", put(store, "settings/deleted", 0, "gone", 0).creation()));
    }

    public static Entry put(LeaseStore store, String key, long version, String value, long lease) {
        await(store.compareAndSet(key, version, value, lease));
        return await(store.read(key)).orElseThrow();
    }

    /** Every key that lasts, with its value, versions and lease. */
    public static List<String> describe(LeaseStore store) {
        return Stream.of("settings/", "billing/", "reports/", "mandate/history/billing/", "mandate/history/reports/")
                .flatMap(directory -> await(store.list(directory, LeaseStore.LIST_MAX)).stream())
                .map(entry -> entry.toString().replace("\n", "\\n"))
                .toList();
    }

    public static <T> T await(CompletionStage<T> answer) {
        return answer.toCompletableFuture().join();
    }
}
