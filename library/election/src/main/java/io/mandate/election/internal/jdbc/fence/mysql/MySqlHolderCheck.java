package io.mandate.election.internal.jdbc.fence.mysql;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.FenceRow;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.HolderRow;
import io.mandate.election.internal.jdbc.sql.Sql;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds and kills the session of a former leader that keeps a fence row locked on MySQL or MariaDB. It needs a
 * connection without an open transaction.
 *
 * <p>The session is identified by its uncommitted change of the {@link HolderRow}, which every user can see at READ
 * UNCOMMITTED. Named locks would outlive the transaction, and the server's lists of transactions need a privilege.
 *
 * <p>The isolation level is changed for the whole session and restored on closing, because proxies do not distinguish
 * that from a change for one transaction. Confined to its thread.
 */
final class MySqlHolderCheck implements AutoCloseable {
    private record Sighting(HolderRow holder, long server, BigDecimal seconds) {}

    /** The limit of names in one query. */
    private static final int NAMES_MAX = 500;

    private final FenceTable holders;
    private final FenceTable fences;
    private final Term term;
    private final String isolationBefore;
    private String isolation;

    MySqlHolderCheck(FenceTable table, Term term) throws SQLException {
        this.fences = table;
        this.holders = table.of(HolderRow.name(table.resource()));
        this.term = term;
        // Ask the server, because a driver that caches the level misses a change that a pool has made by SQL.
        this.isolationBefore = Sql.of(
                        "SHOW SESSION VARIABLES WHERE Variable_name IN ('transaction_isolation', 'tx_isolation')")
                .rows(
                        table.connection(),
                        table.timeout(),
                        row -> row.getString(2).replace('-', ' '))
                .get(0);
        this.isolation = isolationBefore;
    }

    /**
     * Returns the holder row of the former leader that keeps the fence row locked. Returns null if there is no such
     * leader, or if the committed fence would refuse this term anyway. The holder row is known to be uncommitted if two
     * reads at READ UNCOMMITTED return it, and a read at READ COMMITTED between them returns a different row.
     * {@link #end} makes the second read at READ UNCOMMITTED.
     */
    @Nullable
    HolderRow predecessor() throws SQLException {
        Sighting seen = read(holders, "UNCOMMITTED");
        if (seen == null || !Eviction.precedes(seen.holder().fence(), term)) {
            return null;
        }
        Sighting committed = read(holders, "COMMITTED");
        if (committed != null && committed.holder().equals(seen.holder())) {
            return null;
        }
        Sighting fence = read(fences, "COMMITTED");
        if (fence != null) {
            HolderRow its = fence.holder();
            FenceRow row = new FenceRow(its.election(), its.token(), its.version());
            if (row.token() > 0 && !row.isOf(term) && !Eviction.precedes(row.fence(), term)) {
                return null;
            }
        }
        return seen.holder();
    }

    /**
     * Returns those of the resources that a former leader seems to hold. It takes two queries for many resources, and
     * {@link #predecessor} has to confirm each result.
     */
    List<String> heldByPredecessors(List<String> resources) throws SQLException {
        List<String> held = new ArrayList<>();
        for (int from = 0; from < resources.size(); from += NAMES_MAX) {
            List<String> some = resources.subList(from, Math.min(from + NAMES_MAX, resources.size()));
            Map<String, HolderRow> seen = readHolders(some, "UNCOMMITTED");
            Map<String, HolderRow> committed = readHolders(some, "COMMITTED");
            for (String resource : some) {
                HolderRow holder = seen.get(HolderRow.name(resource));
                if (holder != null
                        && Eviction.precedes(holder.fence(), term)
                        && !holder.equals(committed.get(HolderRow.name(resource)))) {
                    held.add(resource);
                }
            }
        }
        return held;
    }

    private Map<String, HolderRow> readHolders(List<String> resources, String level) throws SQLException {
        use("READ " + level);
        try {
            return Sql.of("SELECT " + FenceRow.COLUMNS + ", resource FROM " + fences.name())
                    .plus(" WHERE resource IN (" + String.join(", ", Collections.nCopies(resources.size(), "?")) + ")")
                    .plus("", resources.stream().map(HolderRow::name).toArray())
                    .rows(fences.connection(), fences.timeout(), row -> Map.entry(row.getString(4), holderOf(row)))
                    .stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        } finally {
            endTransaction();
        }
    }

    private static HolderRow holderOf(ResultSet row) throws SQLException {
        return new HolderRow(row.getString(1), row.getLong(2), row.getLong(3));
    }

    /** Ends a predecessor's session, and returns whether it did. */
    boolean end(HolderRow predecessor) throws SQLException {
        for (long delay = MySqlKill.DELAY_MICROS_MIN; delay <= MySqlKill.DELAY_MICROS_MAX; delay *= 2) {
            // READ UNCOMMITTED shows the same row before and after a commit, so each attempt reads at both levels.
            Sighting committed = read(holders, "COMMITTED");
            if (committed != null && committed.holder().equals(predecessor)) {
                return false;
            }
            use("READ UNCOMMITTED");
            try {
                Sighting seen = select(holders);
                if (seen == null
                        || !seen.holder().equals(predecessor)
                        || term.remaining().isZero()) {
                    return false;
                }
                BigDecimal checkedAt = (committed != null ? committed : seen).seconds();
                if (MySqlKill.within(fences.connection(), predecessor.session(), seen.server(), checkedAt, delay)) {
                    Eviction.logEnded(fences, term, predecessor.token(), predecessor.session());
                    return true;
                }
            } finally {
                endTransaction();
            }
        }
        return false;
    }

    /**
     * Restores the isolation level. If that fails, the connection is aborted, because it must not return to its pool
     * with the wrong level.
     */
    @Override
    public void close() throws SQLException {
        try {
            use(isolationBefore);
        } catch (SQLException failure) {
            fences.connection().abort(Runnable::run);
            throw failure;
        }
    }

    private @Nullable Sighting read(FenceTable row, String level) throws SQLException {
        use("READ " + level);
        try {
            return select(row);
        } finally {
            endTransaction();
        }
    }

    private static @Nullable Sighting select(FenceTable table) throws SQLException {
        List<Sighting> rows = Sql.of(
                        "SELECT " + FenceRow.COLUMNS + ", @@server_id, " + MySqlKill.NOW + " FROM " + table.name())
                .plus(" WHERE resource = ?", table.resource())
                .rows(
                        table.connection(),
                        table.timeout(),
                        row -> new Sighting(holderOf(row), row.getLong(4), row.getBigDecimal(5)));
        return rows.isEmpty() ? null : rows.get(0);
    }

    private void use(String level) throws SQLException {
        if (!level.equals(isolation)) {
            isolation = level;
            execute("SET SESSION TRANSACTION ISOLATION LEVEL " + level);
        }
    }

    private void endTransaction() throws SQLException {
        if (!fences.connection().getAutoCommit()) {
            execute("ROLLBACK");
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = fences.connection().createStatement()) {
            // Clear the fetch size. With a fetch size and useCursorFetch, Connector/J would have the server prepare the
            // statement.
            statement.setFetchSize(0);
            statement.execute(sql);
        }
    }
}
