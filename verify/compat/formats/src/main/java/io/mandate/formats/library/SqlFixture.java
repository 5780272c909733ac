package io.mandate.formats.library;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.LockHandle;
import io.mandate.election.guard.jdbc.Enforcement;
import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.TermText;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.stores.Database;
import io.mandate.testkit.SimulatedStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Writes the scripts by which a release installs its SQL functions and its enforcement, and the rows by which the
 * fences of keyed locks expire.
 */
public final class SqlFixture {
    /** Makes the table {@code ledger} refuse writes without the fence of the resource {@code ledger}. */
    public static final String ENFORCEMENT = "enforcement.sql";

    /** Tables in which the fence {@code order-1} has been purged, and {@code order-2} is due within a minute. */
    public static final String EXPIRY = "expiry.sql";

    /** The term that wrote to {@code order-1}, as a value of {@code MANDATE_TERM}. */
    public static final String PURGED_TERM = "purged-term.txt";

    /** The tables of a guard that has named the schema {@code ops}, on connections with the default {@code app}. */
    public static final String NAMED_SCHEMA = "named-schema.sql";

    /** The shortest life of a fence. */
    private static final Duration LIFE = Duration.ofMinutes(1);

    private SqlFixture() {}

    /** The name of the script that installs these functions. */
    public static String scriptOf(GuardFunctions functions) {
        return functions == GuardFunctions.MYSQL ? "functions-mysql.sql" : "functions-postgresql.sql";
    }

    /** Takes more than a minute, because a fence must expire. */
    public static void write(Path target) throws Exception {
        for (GuardFunctions functions : GuardFunctions.values()) {
            Files.writeString(target.resolve(scriptOf(functions)), functions.script());
        }
        Files.writeString(
                target.resolve(ENFORCEMENT),
                Enforcement.on("ledger").resource("ledger").applySql());

        try (Database database = Database.postgresql();
                LeaseStore store = SimulatedStore.inMemory();
                ElectionRuntime runtime = ElectionRuntime.create()) {
            Files.writeString(target.resolve(PURGED_TERM), writeUnderLock(database, store, runtime, 1) + "\n");
            eventually(
                    "the fence is purged",
                    LIFE.multipliedBy(3),
                    () -> {
                        GuardFunctions.purge(database.source());
                        return database.query("SELECT COUNT(*) FROM mandate_fence WHERE resource = 'order-1'");
                    },
                    "0"::equals);
            writeUnderLock(database, store, runtime, 2);
            database.save(target.resolve(EXPIRY));
        }
    }

    /** Writes the row by which a named schema says whom it serves. */
    public static void writeNamedSchema(Path target) throws Exception {
        try (Database database = Database.postgresql()) {
            Database named = database.newSchema("ops");
            JdbcGuard.on(database.newSchema("app").source())
                    .schema("ops")
                    .resource("ledger")
                    .build()
                    .createTables();
            named.save(target.resolve(NAMED_SCHEMA));
        }
    }

    private static String writeUnderLock(Database database, LeaseStore store, ElectionRuntime runtime, int order)
            throws InterruptedException {
        JdbcGuard guard = JdbcGuard.on(database.source())
                .resource("order-" + order)
                .retention(LIFE, 100)
                .build();
        guard.createTables();
        try (DistributedLock lock = Election.on(store)
                        .runtime(runtime)
                        .name("order/" + order)
                        .candidate("released")
                        .ttl(LIFE.dividedBy(2))
                        .lock();
                LockHandle held = lock.acquire()) {
            guard.fence(held.term());
            return TermText.of(held.term());
        }
    }
}
