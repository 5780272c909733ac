package io.mandate.election.internal.jdbc.fence.mysql;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.HolderRow;
import io.mandate.election.internal.jdbc.fence.LockLanes;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Identifiers;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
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
 * Lets a new leader on MySQL or MariaDB kill the session of a frozen former leader that keeps the fence row locked.
 * {@link MySqlHolderCheck} finds and kills the session; this class decides when, and on which connection. The check
 * changes the isolation level, so it needs a connection without an open transaction:
 *
 * <ol>
 *   <li>Before the first transaction that the guard begins in a term, the writer's own connection is used. The pool may
 *       have no other connection.
 *   <li>When a write has waited for {@link Eviction#GRACE}, a background thread borrows a connection.
 *   <li>A data source that routes by thread may give that thread another server. The writer then borrows a connection
 *       when it has timed out, which helps its next write.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class MySqlEviction {
    private static final long NO_TOKEN = -1;

    /**
     * The longest pause between checks. The pause grows to this length while no former leader is found, as when the
     * write waits for other writes of its own term.
     */
    private static final Duration POLL_MAX = Duration.ofMillis(200);

    /** How long a writer polls on its own connection. A large transaction may take longer to roll back. */
    private static final Duration OWN_CHECK_MAX = Duration.ofSeconds(1);

    private static final Executor CHECKS =
            CompletableFuture.delayedExecutor(Eviction.GRACE.toNanos() / 2, TimeUnit.NANOSECONDS, Runnable::run);

    /** Identifies one term in one database. One background thread checks on behalf of all its waiting writers. */
    private record Place(String url, String database, long token) {}

    /** A write that is waiting for the row locks. Nobody else can use its connection meanwhile. */
    private record Waiter(FenceTable table, Term term, Place place, long sinceNanos, AtomicBoolean isOutOfReach) {}

    private final DataSource dataSource;
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final Set<Place> watched = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();

    private volatile long checkedToken = NO_TOKEN;
    private volatile @Nullable HolderRow lastEnded;

    private MySqlEviction(DataSource dataSource) {
        this.dataSource = dataSource;
    }

    /**
     * Returns an eviction for this database, or null on Vitess. There, KILL expects the connection ids of the gateway,
     * while a statement sees only the ids of a tablet.
     */
    public static @Nullable MySqlEviction ifSafe(FenceTable table, DataSource dataSource) throws SQLException {
        return isSafe(table) ? new MySqlEviction(dataSource) : null;
    }

    private static boolean isSafe(FenceTable table) throws SQLException {
        String version = String.valueOf(table.connection().getMetaData().getDatabaseProductVersion());
        if (version.toLowerCase(Locale.ROOT).contains("vitess")) {
            Eviction.warnOnce(
                    table,
                    "Vitess does not tell which session holds a row",
                    Eviction.WAITING_REMEDY + "the timeout of transactions in Vitess");
            return false;
        }
        return true;
    }

    /**
     * Ends the transactions of earlier terms on these resources, and locks no row.
     *
     * @param table any row of the fence table, on a connection with auto-commit
     */
    public static void endPredecessors(FenceTable table, List<String> resources, Term term) throws SQLException {
        if (!isSafe(table)) {
            return;
        }
        List<String> suspects;
        try (MySqlHolderCheck check = new MySqlHolderCheck(table, term)) {
            suspects = check.heldByPredecessors(resources);
        }
        long graceEndNanos = System.nanoTime() + Eviction.GRACE.toNanos();
        for (String resource : suspects) {
            LockSupport.parkNanos(graceEndNanos - System.nanoTime());
            try (MySqlHolderCheck check = new MySqlHolderCheck(table.of(resource), term)) {
                HolderRow stale = check.predecessor();
                if (stale != null) {
                    var _ = check.end(stale);
                }
            } catch (SQLException failure) {
                report(table.of(resource), url(table.connection()), failure);
            }
        }
    }

    void beforeTransaction(FenceTable table, Term term) throws SQLException {
        if (checkedToken == term.token()) {
            return;
        }
        checkedToken = term.token();
        table.connection().setAutoCommit(true);
        if (!isFree(table)) {
            pollUntilFree(table, term);
        }
        table.connection().setAutoCommit(false);
    }

    /** Runs the statement that locks the rows, and returns its count. */
    int write(FenceTable table, Term term, Sql locking) throws SQLException {
        Connection connection = table.connection();
        Place place = new Place(url(connection), MySqlSession.database(connection), term.token());
        Waiter waiter = new Waiter(table, term, place, System.nanoTime(), new AtomicBoolean());
        waiters.add(waiter);
        scheduleCheck();
        try {
            return locking.write(connection, table.timeout());
        } catch (SQLException failure) {
            if (waiter.isOutOfReach().get() && SqlFailures.isTimeout(failure)) {
                checkOnThisThread(waiter);
            }
            throw failure;
        } finally {
            waiters.remove(waiter);
        }
    }

    /**
     * Whether the holder row is unlocked. Call it with auto-commit on, so that the lock ends with the statement. MySQL
     * 5.7 has no NOWAIT, so there the result is always false and the holder is always checked.
     */
    private static boolean isFree(FenceTable table) {
        try {
            var _ = table.of(HolderRow.name(table.resource())).read(" FOR UPDATE NOWAIT");
            return true;
        } catch (SQLException held) {
            return false;
        }
    }

    private void pollUntilFree(FenceTable table, Term term) {
        long startNanos = System.nanoTime();
        try (MySqlHolderCheck check = new MySqlHolderCheck(table, term)) {
            for (HolderRow stale = check.predecessor(); stale != null; stale = check.predecessor()) {
                long waitedNanos = System.nanoTime() - startNanos;
                if (waitedNanos >= Eviction.GRACE.toNanos()) {
                    end(check, stale);
                }
                if (waitedNanos >= OWN_CHECK_MAX.toNanos()) {
                    return;
                }
                LockSupport.parkNanos(Eviction.POLL.toNanos());
            }
        } catch (SQLException failure) {
            report(table, url(table.connection()), failure);
        }
    }

    private void checkOnThisThread(Waiter waiter) {
        try {
            checkOnOtherConnection(waiter);
        } catch (SQLException | RuntimeException failure) {
            report(waiter.table(), waiter.place().url(), failure);
        }
    }

    /**
     * Schedules a check of the waiting writes, unless one is scheduled already. One timer serves all writes, because
     * waking the timer's thread for each write would cost more than tagging the transaction.
     */
    private void scheduleCheck() {
        if (checkScheduled.compareAndSet(false, true)) {
            CHECKS.execute(this::checkWaiters);
        }
    }

    private void checkWaiters() {
        checkScheduled.set(false);
        for (Waiter waiter : waiters) {
            scheduleCheck();
            if (System.nanoTime() - waiter.sinceNanos() >= Eviction.GRACE.toNanos() && watched.add(waiter.place())) {
                Thread thread = new Thread(() -> watch(waiter), "mandate-guard-eviction");
                thread.setDaemon(true);
                thread.start();
            }
        }
    }

    /**
     * Keeps checking for a former leader's session while the write waits; runs on a background thread. If the pool is
     * exhausted, the check happens only after the write has given up, and helps the next write.
     */
    private void watch(Waiter waiter) {
        long pauseNanos = Eviction.POLL.toNanos();
        try {
            do {
                boolean hasFound = false;
                try {
                    hasFound = checkOnOtherConnection(waiter);
                } catch (SQLException | RuntimeException failure) {
                    waiter.isOutOfReach().set(true);
                    report(waiter.table(), waiter.place().url(), failure);
                }
                pauseNanos = hasFound ? Eviction.POLL.toNanos() : Math.min(2 * pauseNanos, POLL_MAX.toNanos());
                LockSupport.parkNanos(pauseNanos);
            } while (waiters.contains(waiter));
        } finally {
            watched.remove(waiter.place());
        }
    }

    /** Tries to end a predecessor's session, and returns whether a predecessor held the row. */
    private boolean checkOnOtherConnection(Waiter waiter) throws SQLException {
        Connection other = dataSource.getConnection();
        if (other == waiter.table().connection()) {
            // The data source has a single connection, whose transaction must not be touched.
            return false;
        }
        try (other) {
            if (!server(url(other)).equals(server(waiter.place().url()))) {
                throw new SQLException("the data source has given this thread another server than the writer");
            }
            if (!other.getAutoCommit() && Objects.equals(MySqlSession.of(other).isInTransaction(), true)) {
                return false;
            }
            boolean hasFound = endPredecessor(tableOn(other, waiter), waiter.term());
            if (hasFound) {
                for (String lane : LockLanes.innerOf(waiter.table().resource())) {
                    endPredecessor(tableOn(other, waiter).of(lane), waiter.term());
                }
            }
            return hasFound;
        }
    }

    private boolean endPredecessor(FenceTable row, Term term) throws SQLException {
        try (MySqlHolderCheck check = new MySqlHolderCheck(row, term)) {
            HolderRow stale = check.predecessor();
            if (stale != null) {
                end(check, stale);
            }
            return stale != null;
        }
    }

    /**
     * Returns the writer's fence table for use on the other connection. The name is qualified by the writer's database,
     * because the other connection may belong to another tenant.
     */
    private static FenceTable tableOn(Connection other, Waiter waiter) throws SQLException {
        FenceTable table = waiter.table();
        String database = waiter.place().database();
        String name = table.name().equals(FenceTable.NAME) && !database.isEmpty()
                ? Identifiers.of(other).quoted(database) + "." + table.name()
                : table.name();
        return new FenceTable(other, Dialect.MYSQL, name, table.resource(), table.timeout());
    }

    private void end(MySqlHolderCheck check, HolderRow predecessor) throws SQLException {
        if (!predecessor.equals(lastEnded) && check.end(predecessor)) {
            lastEnded = predecessor;
        }
    }

    private static String url(Connection connection) {
        try {
            return MySqlSession.url(connection);
        } catch (SQLException closed) {
            return "";
        }
    }

    /** Returns the hosts of a URL, without the login, the database and the options. */
    private static String server(String url) {
        return url.replaceFirst("(?s)^[^/]*//(?:[^/?]*@)?([^/?]*).*", "$1");
    }

    private static void report(FenceTable table, String url, Exception failure) {
        if (failure instanceof SQLException refusal && refusal.getErrorCode() == MySqlKill.DENIED) {
            Eviction.warnOnce(
                    url,
                    table.resource(),
                    SqlFailures.summary(failure),
                    MySqlKill.GRANT + "; until then a frozen leader blocks its successor");
        } else {
            Eviction.logFailedCheck(table, failure);
        }
    }
}
