package io.mandate.election.internal.jdbc.fence.expiry;

import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.expiry.ExpiryTable.Entry;
import io.mandate.election.internal.jdbc.fence.operations.OperationPurge;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.GuardLog;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.internal.jdbc.sql.Transaction;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Deletes the fences that have {@linkplain FenceExpiry expired}, with their operations.
 *
 * <p>A write starts the purge, but it runs on a thread and a connection of its own. Within the writer's transaction it
 * would make the writers of different keys wait for each other, and fail each other's snapshots. Each fence has a short
 * transaction, and several processes may purge at once.
 */
public final class FencePurge {
    private static final Logger LOG = GuardLog.of("FencePurge");

    private static final int BATCH_MAX = 100;
    private static final Duration PAUSE = Duration.ofSeconds(30);

    /**
     * The first purge normally starts after a pause, but each new fence starts it at once with a probability of one in
     * this number. That way short-lived processes purge too.
     */
    private static final int FENCES_PER_EARLY_START = 1_000;

    /** The limit of tables whose purge timing is remembered; the map is cleared beyond it. */
    private static final int PACES_MAX = 1_024;

    private static final Map<Table, Pace> PACES = new ConcurrentHashMap<>();

    /**
     * Identifies a fence table by its data source and schema. It holds only the data source's identity hash, so that a
     * closed pool can be garbage-collected.
     */
    private record Table(int dataSource, @Nullable SqlName schema) {}

    /** Decides when the next purge of one table may start. Thread-safe. */
    private static final class Pace {
        private long nextNanos = System.nanoTime() + PAUSE.toNanos();
        private boolean running;
        private boolean hasRun;

        synchronized boolean begin() {
            boolean early = !hasRun && ThreadLocalRandom.current().nextInt(FENCES_PER_EARLY_START) == 0;
            if (running || (!early && System.nanoTime() - nextNanos < 0)) {
                return false;
            }
            running = true;
            return true;
        }

        synchronized void end() {
            running = false;
            hasRun = true;
            nextNanos = System.nanoTime() + PAUSE.toNanos();
        }
    }

    private final DataSource dataSource;
    private final JdbcGuardOptions options;
    private final GuardSchema schema;

    /** The isolation level of the purge; null for the connection's own. */
    private @Nullable Integer isolation;

    public FencePurge(DataSource dataSource, JdbcGuardOptions options, GuardSchema schema) {
        this.dataSource = dataSource;
        this.options = options;
        this.schema = schema;
    }

    /**
     * Starts a purge in the background if one is due, without waiting for it. Called for each new fence that will
     * expire.
     */
    static void startIfDue(DataSource dataSource, JdbcGuardOptions options, GuardSchema schema) {
        if (PACES.size() > PACES_MAX) {
            PACES.clear();
        }
        Pace pace = PACES.computeIfAbsent(
                new Table(System.identityHashCode(dataSource), options.schema()), first -> new Pace());
        if (pace.begin()) {
            FencePurge purge = new FencePurge(dataSource, options, schema);
            Thread thread = new Thread(() -> purge.runAndLog(pace), "mandate-guard-purge");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void runAndLog(Pace pace) {
        try {
            run();
        } catch (SQLException | RuntimeException failure) {
            // A conflict means that another process is purging too, and that process continues the work.
            if (!SqlFailures.isConflict(failure)) {
                LOG.warn(
                        "fences-not-purged cause=\"{}\" remedy=\"{}\"",
                        LogText.escaped(SqlFailures.summary(failure)),
                        "none, unless it repeats; the user needs the right to delete from the guard's two tables");
            }
        } finally {
            pace.end();
        }
    }

    /** Purges until no entry is due. */
    public void run() throws SQLException {
        if (!lendsConnections()) {
            return;
        }
        isolation = isolationWithoutGapLocks();
        for (List<Entry> due = nextBatch(); !due.isEmpty(); due = nextBatch()) {
            for (Entry entry : due) {
                if (!delete(entry)) {
                    renew(entry);
                }
            }
        }
    }

    /**
     * Whether closing a connection really closes it. A data source with a single connection keeps that connection open,
     * and a writer's transaction may be running on it.
     */
    private boolean lendsConnections() throws SQLException {
        Connection connection = dataSource.getConnection();
        connection.close();
        return connection.isClosed();
    }

    /**
     * Returns READ COMMITTED for MySQL, which takes no gap locks at that level. Returns null for other databases, and
     * for MySQL with statement-based logging, which refuses writes at that level.
     */
    private @Nullable Integer isolationWithoutGapLocks() throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            boolean helps = Dialect.of(connection) == Dialect.MYSQL
                    && Sql.of("SELECT @@log_bin AND @@binlog_format = 'STATEMENT'")
                                    .number(connection)
                            == 0;
            return helps ? Connection.TRANSACTION_READ_COMMITTED : null;
        }
    }

    /**
     * Returns the next entries that are due. It first raises the horizon for them and commits, because the horizon must
     * be visible before any of their fences is deleted.
     */
    private List<Entry> nextBatch() throws SQLException {
        try (Transaction transaction = Transaction.begin(dataSource, isolation)) {
            ExpiryTable table = table(transaction);
            List<Entry> due = table.due(table.nowMillis(), BATCH_MAX);
            if (!due.isEmpty()) {
                table.raiseHorizon(
                        due.stream().mapToLong(Entry::horizonMillis).max().orElseThrow());
                transaction.commit();
            }
            return due;
        }
    }

    /**
     * Deletes an entry with its fence and operations. Returns false, and deletes nothing, if the resource is still in
     * use. Returns true also if another process has taken the entry.
     */
    private boolean delete(Entry entry) throws SQLException {
        try (Transaction transaction = Transaction.begin(dataSource, isolation)) {
            ExpiryTable table = table(transaction);
            if (!table.take(entry)) {
                return true;
            }
            boolean deleted = table.deleteFence(entry)
                    && OperationPurge.deleteAllIfPast(transaction.connection(), schema, entry.resource(), options);
            if (deleted) {
                transaction.commit();
            }
            return deleted;
        } catch (SQLException failure) {
            if (SqlFailures.isTimeout(failure) || SqlFailures.isConflict(failure)) {
                return false;
            }
            throw failure;
        }
    }

    private void renew(Entry entry) throws SQLException {
        try (Transaction transaction = Transaction.begin(dataSource, isolation)) {
            ExpiryTable table = table(transaction);
            if (table.take(entry)) {
                table.renew(entry);
                transaction.commit();
            }
        }
    }

    private ExpiryTable table(Transaction transaction) throws SQLException {
        return new ExpiryTable(transaction.connection(), schema, options.lockTimeout());
    }
}
