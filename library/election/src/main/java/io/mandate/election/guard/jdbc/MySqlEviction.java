package io.mandate.election.guard.jdbc;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.TermOrigin;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Eviction on MySQL and MariaDB. Their named locks outlive a transaction, and their lists of transactions need a
 * privilege. So the tag is an uncommitted change, which READ UNCOMMITTED shows to every user.
 *
 * <p>A resource has a second row in the fence's table, the <em>holder's row</em>. Its name begins with a blank, as that
 * of no resource does, so it is locked before the fence's row. The statement that locks both writes the term and the id
 * of its connection into the holder's row, also if the fence refuses the term: InnoDB keeps that lock too.
 *
 * <pre>
 * version of the holder's row:   48..61 the term's counter   16..47 the connection   0..15 counts writes
 * </pre>
 *
 * <p>A transaction cannot change its isolation. So a thread looks on another connection whenever a write has waited for
 * the grace. Before a term's first transaction of the guard's own, the writer also looks itself, in case the pool has
 * no other connection.
 */
final class MySqlEviction extends Eviction {
    private static final long CONNECTIONS = 1L << 32;
    private static final long WRITES = 1 << 16;
    private static final int COUNTER_SHIFT = 48;
    private static final long NO_TOKEN = -1;
    private static final int NO_SUCH_SESSION = 1094;
    private static final int KILL_DENIED = 1095;

    /** The longest pause between looks, which a write reaches while it waits for others of its own term. */
    private static final Duration POLL_MAX = Duration.ofMillis(200);

    /** How long a writer looks itself; a large transaction takes longer to roll back. */
    private static final Duration OWN_LOOK_MAX = Duration.ofSeconds(1);

    private static final Executor CHECKS =
            CompletableFuture.delayedExecutor(GRACE.toNanos() / 2, TimeUnit.NANOSECONDS, Runnable::run);

    /** A write within the statements that lock the rows. */
    private static final class Waiter {
        final long sinceNanos = System.nanoTime();
        final Connection connection;
        final Term term;

        Waiter(Connection connection, Term term) {
            this.connection = connection;
            this.term = term;
        }
    }

    private record Holder(String election, long token, long version) {
        Fence fence() {
            return new Fence(election, token, (version >> COUNTER_SHIFT) << TermOrigin.TERM_BITS);
        }

        long session() {
            return version / WRITES % CONNECTIONS;
        }
    }

    /** @param isFresh an SQL condition: it is the same server, and less than a second has passed */
    private record Sighting(Holder holder, String isFresh) {}

    private final DataSource dataSource;
    private final String holderRow;

    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();

    /** The tokens for which a thread looks. */
    private final Set<Long> watched = ConcurrentHashMap.newKeySet();

    /** An UPDATE of missing rows would lock the gap, without a tag, and also against other resources. */
    private volatile boolean rowsExist;

    private volatile long lookedFor = NO_TOKEN;
    private volatile @Nullable Holder lastEnded;

    MySqlEviction(String table, JdbcGuardOptions options, DataSource dataSource) {
        super(table, options);
        this.dataSource = dataSource;
        this.holderRow = holderRow(resource);
    }

    static String holderRow(String resource) {
        return " holder " + HexFormat.of().formatHex(hash(resource), 0, 16);
    }

    @Override
    void beforeTransaction(Connection connection, Term term) {
        if (lookedFor == term.token()) {
            return;
        }
        lookedFor = term.token();
        long startNanos = System.nanoTime();
        try {
            for (Sighting stale = predecessor(connection, term); stale != null; stale = predecessor(connection, term)) {
                long waitedNanos = System.nanoTime() - startNanos;
                if (waitedNanos >= GRACE.toNanos()) {
                    end(connection, term, stale);
                }
                if (waitedNanos >= OWN_LOOK_MAX.toNanos()) {
                    return;
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        } catch (SQLException failure) {
            warn(failure);
        }
    }

    @Override
    <T> T lock(Connection connection, Term term, Locking<T> locking) throws SQLException {
        Waiter waiter = new Waiter(connection, term);
        waiters.add(waiter);
        scheduleCheck();
        try {
            return locking.run();
        } finally {
            waiters.remove(waiter);
        }
    }

    @Override
    boolean renew(Connection connection, Term term, Sql version, Sql condition) throws SQLException {
        if (!rowsExist) {
            return false;
        }
        // The optimizer would scan a small table, and so lock all of its rows.
        Sql update = Sql.of("UPDATE " + table + " FORCE INDEX (PRIMARY)")
                .plus(
                        " SET election = ?, token = ?, version = IF(resource = ?, ",
                        term.election(),
                        term.token(),
                        holderRow)
                .plus(tag(term, "version"))
                .plus(", ")
                .plus(version)
                .plus(") WHERE resource IN (?, ?) AND IF(resource = ?, ", holderRow, resource, resource)
                .plus(condition)
                .plus(", TRUE)");
        return update.write(connection, timeout) == 2;
    }

    /** Locks both rows. A missing fence gets the token 0, which admits every term. */
    @Override
    void beforeRead(Connection connection, Term term) throws SQLException {
        Sql upsert = Sql.of("INSERT INTO " + table + " (resource, election, token, version)")
                .plus(" VALUES (?, ?, ?, ", holderRow, term.election(), term.token())
                .plus(tag(term, "0"))
                .plus("), (?, ?, 0, 0) ON DUPLICATE KEY UPDATE", resource, term.election())
                .plus(" election = IF(resource = ?, ?, election),", holderRow, term.election())
                .plus(" token = IF(resource = ?, ?, token),", holderRow, term.token())
                .plus(" version = IF(resource = ?, ", holderRow)
                .plus(tag(term, "version"))
                .plus(", version)");
        upsert.write(connection, timeout);
        rowsExist = true;
    }

    /** The fence may be new, and may yet be rolled back. */
    @Override
    void beforeTake(Connection connection, Term term) {
        rowsExist = false;
    }

    private static Sql tag(Term term, String before) {
        return Sql.of(
                "? + MOD(CONNECTION_ID(), " + CONNECTIONS + ") * " + WRITES + " + MOD(" + before + " + 1, " + WRITES
                        + ")",
                counterOf(term) << COUNTER_SHIFT);
    }

    /** One timer serves all writes, because waking its thread for each would cost more than the tag. */
    private void scheduleCheck() {
        if (checkScheduled.compareAndSet(false, true)) {
            CHECKS.execute(this::checkWaiters);
        }
    }

    private void checkWaiters() {
        checkScheduled.set(false);
        for (Waiter waiter : waiters) {
            scheduleCheck();
            if (System.nanoTime() - waiter.sinceNanos >= GRACE.toNanos() && watched.add(waiter.term.token())) {
                Thread thread = new Thread(() -> watch(waiter), "mandate-guard-eviction");
                thread.setDaemon(true);
                thread.start();
            }
        }
    }

    /** If the pool is exhausted, the look comes after the write has given up, and helps the next write. */
    private void watch(Waiter waiter) {
        Term term = waiter.term;
        try {
            long pauseNanos = POLL.toNanos();
            do {
                Connection other = dataSource.getConnection();
                if (other == waiter.connection) {
                    // The data source has a single connection, whose transaction must not be touched.
                    return;
                }
                try (other) {
                    Sighting stale = predecessor(other, term);
                    if (stale != null) {
                        end(other, term, stale);
                    }
                    pauseNanos = stale != null ? POLL.toNanos() : Math.min(2 * pauseNanos, POLL_MAX.toNanos());
                }
                LockSupport.parkNanos(pauseNanos);
            } while (waiters.contains(waiter));
        } catch (SQLException failure) {
            warn(failure);
        } finally {
            watched.remove(term.token());
        }
    }

    /**
     * Returns the predecessor that holds the row, if the committed fence admits the term. A holder's row is uncommitted
     * if it is seen before and after a committed one that differs.
     */
    private @Nullable Sighting predecessor(Connection connection, Term term) throws SQLException {
        List<Sighting> before = read(connection, "UNCOMMITTED", holderRow);
        if (before.isEmpty() || !precedes(before.get(0).holder().fence(), term)) {
            return null;
        }
        Holder holder = before.get(0).holder();
        for (Sighting committed : read(connection, "COMMITTED", holderRow)) {
            if (committed.holder().equals(holder)) {
                return null;
            }
        }
        for (Sighting committed : read(connection, "COMMITTED", resource)) {
            Holder row = committed.holder();
            Fence fence = new Fence(row.election(), row.token(), FenceVersion.writerOf(row.version()));
            if (fence.token() > 0 && !fence.equals(Fence.of(term)) && !precedes(fence, term)) {
                return null;
            }
        }
        List<Sighting> after = read(connection, "UNCOMMITTED", holderRow);
        return !after.isEmpty() && after.get(0).holder().equals(holder) ? after.get(0) : null;
    }

    /** Reads in a transaction of its own. The first statement fails if another one is under way. */
    private List<Sighting> read(Connection connection, String isolation, String name) throws SQLException {
        execute(connection, "SET TRANSACTION ISOLATION LEVEL READ " + isolation);
        try {
            String columns = "election, token, version, @@server_id, UNIX_TIMESTAMP(NOW(3)) + 1";
            return Sql.of("SELECT " + columns + " FROM " + table + " WHERE resource = ?", name)
                    .rows(connection, timeout, MySqlEviction::sighting);
        } finally {
            // As text, because drivers skip a rollback that they take for useless. It also ends the isolation above.
            execute(connection, "ROLLBACK");
        }
    }

    private static Sighting sighting(ResultSet row) throws SQLException {
        return new Sighting(
                new Holder(row.getString(1), row.getLong(2), row.getLong(3)),
                "@@server_id = " + row.getLong(4) + " AND UNIX_TIMESTAMP(NOW(3)) < "
                        + row.getBigDecimal(5).toPlainString());
    }

    /** The condition spares a session that has moved on while this process was paused, and those of a replica. */
    private void end(Connection connection, Term term, Sighting stale) throws SQLException {
        Holder holder = stale.holder();
        if (holder.equals(lastEnded) || term.remaining().isZero()) {
            return;
        }
        try {
            execute(
                    connection,
                    "KILL CONNECTION IF(NOT @@read_only AND " + stale.isFresh() + ", " + holder.session() + ", 0)");
            lastEnded = holder;
            logEnded(term, holder.token(), holder.session());
        } catch (SQLException failure) {
            if (failure.getErrorCode() != NO_SUCH_SESSION) {
                throw failure;
            }
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private void warn(SQLException failure) {
        if (failure.getErrorCode() == KILL_DENIED) {
            warnOnce(
                    SqlFailures.summary(failure),
                    "GRANT CONNECTION_ADMIN (on MariaDB: CONNECTION ADMIN) ON *.* to this user, or let all candidates"
                            + " log in as one user; until then a frozen leader blocks its successor");
        } else {
            logFailedLook(failure);
        }
    }
}
