package io.mandate.election.internal.fence;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.internal.sql.Dialect;
import io.mandate.election.internal.sql.Sql;
import io.mandate.election.internal.sql.SqlFailures;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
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
 * privilege. So the tag is an uncommitted change of the {@link HolderRow}, which READ UNCOMMITTED shows to every user.
 *
 * <p>A transaction cannot change its isolation. So a thread looks on another connection whenever a write has waited for
 * the grace. Before a term's first transaction of the guard's own, the writer also looks itself, in case the pool has
 * no other connection.
 */
final class MySqlEviction {
    private static final long NO_TOKEN = -1;
    private static final int NO_SUCH_SESSION = 1094;
    private static final int KILL_DENIED = 1095;

    /** The longest pause between looks, which a write reaches while it waits for others of its own term. */
    private static final Duration POLL_MAX = Duration.ofMillis(200);

    /** How long a writer looks itself; a large transaction takes longer to roll back. */
    private static final Duration OWN_LOOK_MAX = Duration.ofSeconds(1);

    private static final Executor CHECKS =
            CompletableFuture.delayedExecutor(Eviction.GRACE.toNanos() / 2, TimeUnit.NANOSECONDS, Runnable::run);

    /** A write within the statements that lock the rows. */
    static final class Waiter {
        final long sinceNanos = System.nanoTime();
        final FenceTable table;
        final Term term;

        Waiter(FenceTable table, Term term) {
            this.table = table;
            this.term = term;
        }
    }

    /** @param isFresh an SQL condition: it is the same server, and less than a second has passed */
    private record Sighting(HolderRow holder, String isFresh) {}

    private final DataSource dataSource;
    private final String holderRow;
    private final Eviction log;

    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();

    /** The tokens for which a thread looks. */
    private final Set<Long> watched = ConcurrentHashMap.newKeySet();

    private volatile long lookedFor = NO_TOKEN;
    private volatile @Nullable HolderRow lastEnded;

    MySqlEviction(String resource, DataSource dataSource) {
        this.dataSource = dataSource;
        this.holderRow = HolderRow.name(resource);
        this.log = new Eviction(resource);
    }

    void beforeTransaction(FenceTable table, Term term) {
        if (lookedFor == term.token()) {
            return;
        }
        lookedFor = term.token();
        long startNanos = System.nanoTime();
        try {
            for (Sighting stale = predecessor(table, term); stale != null; stale = predecessor(table, term)) {
                long waitedNanos = System.nanoTime() - startNanos;
                if (waitedNanos >= Eviction.GRACE.toNanos()) {
                    end(table.connection(), term, stale);
                }
                if (waitedNanos >= OWN_LOOK_MAX.toNanos()) {
                    return;
                }
                LockSupport.parkNanos(Eviction.POLL.toNanos());
            }
        } catch (SQLException failure) {
            warn(failure);
        }
    }

    Waiter waits(FenceTable table, Term term) {
        Waiter waiter = new Waiter(table, term);
        waiters.add(waiter);
        scheduleCheck();
        return waiter;
    }

    void hasWaited(Waiter waiter) {
        waiters.remove(waiter);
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
            if (System.nanoTime() - waiter.sinceNanos >= Eviction.GRACE.toNanos() && watched.add(waiter.term.token())) {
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
            long pauseNanos = Eviction.POLL.toNanos();
            do {
                Connection other = dataSource.getConnection();
                if (other == waiter.table.connection()) {
                    // The data source has a single connection, whose transaction must not be touched.
                    return;
                }
                try (other) {
                    Sighting stale = predecessor(
                            new FenceTable(
                                    other,
                                    Dialect.MYSQL,
                                    waiter.table.name(),
                                    waiter.table.resource(),
                                    waiter.table.timeout()),
                            term);
                    if (stale != null) {
                        end(other, term, stale);
                    }
                    pauseNanos = stale != null ? Eviction.POLL.toNanos() : Math.min(2 * pauseNanos, POLL_MAX.toNanos());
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
    private @Nullable Sighting predecessor(FenceTable table, Term term) throws SQLException {
        List<Sighting> before = read(table, "UNCOMMITTED", holderRow);
        if (before.isEmpty() || !Eviction.precedes(before.get(0).holder().fence(), term)) {
            return null;
        }
        HolderRow holder = before.get(0).holder();
        for (Sighting committed : read(table, "COMMITTED", holderRow)) {
            if (committed.holder().equals(holder)) {
                return null;
            }
        }
        for (Sighting committed : read(table, "COMMITTED", table.resource())) {
            HolderRow row = committed.holder();
            Fence fence = new Fence(
                    row.election(), row.token(), FenceVersion.of(row.version()).writer());
            if (fence.token() > 0 && !fence.equals(Fence.of(term)) && !Eviction.precedes(fence, term)) {
                return null;
            }
        }
        List<Sighting> after = read(table, "UNCOMMITTED", holderRow);
        return !after.isEmpty() && after.get(0).holder().equals(holder) ? after.get(0) : null;
    }

    /** Reads in a transaction of its own. The first statement fails if another one is under way. */
    private List<Sighting> read(FenceTable table, String isolation, String name) throws SQLException {
        Connection connection = table.connection();
        execute(connection, "SET TRANSACTION ISOLATION LEVEL READ " + isolation);
        try {
            String columns = "election, token, version, @@server_id, UNIX_TIMESTAMP(NOW(3)) + 1";
            return Sql.of("SELECT " + columns + " FROM " + table.name() + " WHERE resource = ?", name)
                    .rows(connection, table.timeout(), MySqlEviction::sighting);
        } finally {
            // As text, because drivers skip a rollback that they take for useless. It also ends the isolation above.
            execute(connection, "ROLLBACK");
        }
    }

    private static Sighting sighting(ResultSet row) throws SQLException {
        return new Sighting(
                new HolderRow(row.getString(1), row.getLong(2), row.getLong(3)),
                "@@server_id = " + row.getLong(4) + " AND UNIX_TIMESTAMP(NOW(3)) < "
                        + row.getBigDecimal(5).toPlainString());
    }

    /** The condition spares a session that has moved on while this process was paused, and those of a replica. */
    private void end(Connection connection, Term term, Sighting stale) throws SQLException {
        HolderRow holder = stale.holder();
        if (holder.equals(lastEnded) || term.remaining().isZero()) {
            return;
        }
        try {
            execute(
                    connection,
                    "KILL CONNECTION IF(NOT @@read_only AND " + stale.isFresh() + ", " + holder.session() + ", 0)");
            lastEnded = holder;
            log.logEnded(term, holder.token(), holder.session());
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
            log.warnOnce(
                    SqlFailures.summary(failure),
                    "GRANT CONNECTION_ADMIN (on MariaDB: CONNECTION ADMIN) ON *.* to this user, or let all candidates"
                            + " log in as one user; until then a frozen leader blocks its successor");
        } else {
            log.logFailedLook(failure);
        }
    }
}
