package io.mandate.store.jdbc;

import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the {@link RecordTable}, under the {@link Safeguards} of its database. It caches the result of
 * {@link Discovery}, and repeats that check after a failure and every few seconds, because the server behind an address
 * and its settings can change. On PostgreSQL, each read also returns the settings, which replaces the periodic check
 * while they are unchanged. Thread-safe.
 *
 * <p>With synchronous replication, a row can be visible before any replica has it: while the commit still waits
 * (MySQL's AFTER_COMMIT), or after that wait was cancelled. A candidate could then lead with a token, or run a job on a
 * claim, that a failover loses. So a read of keys that are not known to be replicated is followed by a dummy write, the
 * <em>barrier</em>. Replicas receive commits in order, so once the barrier is acknowledged, they have everything that
 * was read.
 */
final class CheckedTable {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedTable.class);

    /** How long a check stays valid. It is repeated in the background after half of this time. */
    static final long KNOWN_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    /** The name prefix of the barrier rows. */
    static final String BARRIERS = "barrier/";
    /** The number of rows over which barriers are spread, so that many processes do not wait for one row's lock. */
    private static final int BARRIER_ROWS = 64;

    private static final int BARRIER_TRIES_MAX = 10;

    private record Known(Discovery.Found found, long sinceNanos, AtomicBoolean checkTaken) {}

    private interface Use<A> {
        A run(RecordTable table, Safeguards.Session session) throws SQLException;
    }

    private final LongSupplier clock;
    private final Discovery discovery;
    /** The version of each record that is known to be replicated. There are some ten thousand records at most. */
    private final Map<String, String> replicated = new ConcurrentHashMap<>();

    private volatile boolean notifies;
    private volatile @Nullable Known known;
    /** Whether a statement on the table has succeeded. Until then the table may be missing, so no check is cached. */
    private volatile boolean exists;

    /** @param clock a monotonic clock in nanoseconds, like {@link System#nanoTime} */
    CheckedTable(JdbcOptions options, @Nullable TableOfPool ofPool, boolean notifies, LongSupplier clock) {
        this.notifies = notifies;
        this.clock = clock;
        this.discovery = new Discovery(options, ofPool);
    }

    String name() {
        return discovery.table();
    }

    /** Reads records for {@link CasStore#readAll}, and then writes a barrier if they may not be replicated yet. */
    List<VersionedRecord> read(Connection connection, List<String> names, Duration limit) throws SQLException {
        return use(connection, limit, (table, session) -> {
            RecordTable.Read read = table.read(connection, names);
            List<VersionedRecord> found = read.records();
            confirm(connection, read.settings());
            if (!areReplicated(names, found)) {
                long startNanos = clock.getAsLong();
                if (!PostgresSafeguards.showsNoStandbys(read.settings()) && session.waitsForReplica()) {
                    try {
                        writeBarrier(
                                connection,
                                table,
                                RecordVersion.parse(found.getFirst().version()).timeline());
                    } catch (StoreException failure) {
                        if (failure.getCause() instanceof SQLException refusal && SqlFailures.isOfDefinition(refusal)) {
                            // Skip the barrier for a read-only user, who cannot have written a key with which to lead.
                            return found;
                        }
                        throw failure;
                    }
                    session.confirmWrite();
                }
                for (int i = 0; i < names.size() && isInTime(startNanos, limit); i++) {
                    replicated.put(names.get(i), found.get(i).version());
                }
            }
            return found;
        });
    }

    /** Returns the names of the records with this prefix, for {@link CasStore#existing}. */
    Set<String> existing(Connection connection, String prefix, Duration limit) throws SQLException {
        return use(connection, limit, (table, session) -> table.existing(connection, prefix));
    }

    private void confirm(Connection connection, String settings) throws SQLException {
        Known database = known;
        if (database == null || settings.isEmpty()) {
            return;
        }
        if (settings.equals(database.found.settings())) {
            known = new Known(database.found, clock.getAsLong(), new AtomicBoolean());
        } else {
            discover(connection);
        }
    }

    /**
     * Whether all records that were read are known to be replicated. Lease records are skipped. A holder relies only on
     * acknowledged renewals, so its term is already over when another process marks its lease as expired, whether or
     * not that process's write survives a failover.
     */
    private boolean areReplicated(List<String> names, List<VersionedRecord> found) {
        for (int i = 0; i < names.size(); i++) {
            VersionedRecord record = found.get(i);
            if (!CasStore.isLease(names.get(i))
                    && !record.isAbsent()
                    && !record.version().equals(replicated.get(names.get(i)))) {
                return false;
            }
        }
        return true;
    }

    private void writeBarrier(Connection connection, RecordTable table, String timeline) throws SQLException {
        for (int tries = 0; tries < BARRIER_TRIES_MAX; tries++) {
            String name = BARRIERS + ThreadLocalRandom.current().nextInt(BARRIER_ROWS);
            String version =
                    table.read(connection, List.of(name)).records().getFirst().version();
            // Check the timeline again, because behind a pooler two statements on one connection may reach different
            // servers.
            if (!RecordVersion.parse(version).timeline().equals(timeline)) {
                throw new StoreException(
                        "the database of table " + discovery.table() + " has failed over during a read: ask again");
            }
            RecordTable.Write barrier =
                    new RecordTable.Write(name, version, "barrier", "whether a replica has what was read", null);
            if (table.write(connection, barrier).isPresent()) {
                return;
            }
        }
        throw new StoreException("table " + discovery.table() + " has refused " + BARRIER_TRIES_MAX
                + " writes at the version that it had just returned: see whether the database is overloaded");
    }

    /**
     * Writes a record for {@link CasStore#compareAndSet}. If the user may not send notifications, the write is repeated
     * without one, because notifications only reduce latency.
     */
    Optional<String> write(Connection connection, RecordTable.Write write, Duration limit) throws SQLException {
        try {
            return writeOnce(connection, write, limit);
        } catch (StoreException failure) {
            if (!(failure.getCause() instanceof SQLException refusal && Notifications.isRefused(refusal))) {
                throw failure;
            }
            notifies = false;
            LOG.warn(
                    "notifications-not-sent table=\"{}\" remedy=\"GRANT EXECUTE ON FUNCTION pg_notify to this user, and"
                            + " restart; until then others see its writes at their next poll\"",
                    LogText.escaped(discovery.table()));
            return writeOnce(connection, write, limit);
        }
    }

    private Optional<String> writeOnce(Connection connection, RecordTable.Write write, Duration limit)
            throws SQLException {
        String name = write.name();
        return use(connection, limit, (table, session) -> {
            long startNanos = clock.getAsLong();
            Optional<String> written = table.write(connection, write);
            if (written.isPresent()) {
                session.confirmWrite();
                if (!CasStore.isLease(name) && isInTime(startNanos, limit)) {
                    replicated.put(name, written.get());
                }
            }
            return written;
        });
    }

    /** Whether a write can have a precondition on a second record; see {@link CasStore#checksWitness}. */
    boolean checksPrecondition() {
        Known database = known;
        return database != null && database.found.sql().isPostgresItself();
    }

    /**
     * Whether the timeout has not expired yet. A write that succeeds after the timeout may not be replicated, because
     * its wait for a replica may have been cancelled.
     */
    private boolean isInTime(long startNanos, Duration limit) {
        return clock.getAsLong() - startNanos < limit.toNanos();
    }

    /** Whether a {@link #check} is due. Only one caller gets true, and that caller must run the check. */
    boolean takeDueCheck() {
        Known database = known;
        return database != null
                && clock.getAsLong() - database.sinceNanos >= KNOWN_NANOS_MAX / 2
                && !database.checkTaken.getAndSet(true);
    }

    /** Checks the database again. If that fails, the next request repeats the check and reports the cause. */
    Discovery.Found check(Connection connection, Duration limit) throws SQLException {
        return limited(connection, limit, this::discover);
    }

    private <A> A use(Connection connection, Duration limit, Use<A> use) throws SQLException {
        return limited(connection, limit, limited -> {
            Discovery.Found database = know(limited);
            try (Safeguards.Session session = database.safeguards().begin(limited)) {
                A result = use.run(new RecordTable(database.sql(), limit, notifies), session);
                exists = true;
                return result;
            }
        });
    }

    private <A> A limited(Connection connection, Duration limit, Requests.Request<A> request) throws SQLException {
        try {
            return NetworkTimeout.run(connection, Math.toIntExact(limit.toMillis() + Requests.ABORT_MILLIS), request);
        } catch (SQLException | RuntimeException failure) {
            known = null;
            throw failure;
        }
    }

    /** Returns the cached check result, or checks now if it has expired. Concurrent requests may each check. */
    private Discovery.Found know(Connection connection) throws SQLException {
        Known database = known;
        return database == null || clock.getAsLong() - database.sinceNanos >= KNOWN_NANOS_MAX
                ? discover(connection)
                : database.found;
    }

    private Discovery.Found discover(Connection connection) throws SQLException {
        boolean lasts = exists;
        Discovery.Found found = discovery.of(connection);
        known = lasts ? new Known(found, clock.getAsLong(), new AtomicBoolean()) : null;
        return found;
    }
}
