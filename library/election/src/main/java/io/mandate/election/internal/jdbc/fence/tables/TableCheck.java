package io.mandate.election.internal.jdbc.fence.tables;

import io.mandate.election.Term;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.operations.OperationTable;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Savepoints;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses to write if the guard's tables are unsafe: UNLOGGED on PostgreSQL, where a crash empties them, or with a
 * MySQL engine that has no transactions. The check runs at the first write of each term. For locks it runs once in a
 * process, because they may have a new term and guard for every write. Thread-safe.
 */
public final class TableCheck {
    private static final List<String> TABLES = List.of(FenceTable.NAME, OperationTable.NAME);

    private static final Set<String> WITHOUT_TRANSACTIONS =
            Set.of("myisam", "mrg_myisam", "aria", "memory", "csv", "archive", "blackhole");

    private static final Pattern ENGINE = Pattern.compile("(?m)^\\) ENGINE=(\\w+)");

    private static final long NO_TOKEN = -1;

    /**
     * The limit of URLs and schemas that are remembered as safe for locks. At the limit all are forgotten, and checked
     * again.
     */
    private static final int PASSED_MAX = 256;

    private static final Set<String> PASSED = ConcurrentHashMap.newKeySet();

    private final GuardSchema schema;
    private volatile long passedToken = NO_TOKEN;

    public TableCheck(GuardSchema schema) {
        this.schema = schema;
    }

    /**
     * Throws if a table is unsafe. Call it after the fence row is locked, because an earlier read could start a
     * snapshot that is too old.
     */
    public void requireSafe(Connection connection, Term term) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        if (passedToken == term.token() || (dialect != Dialect.POSTGRESQL && dialect != Dialect.MYSQL)) {
            return;
        }
        String prefix = schema.table(connection, "");
        String place = connection.getMetaData().getURL() + " " + prefix;
        if (TermAccess.stateOf(term).isOfLock() && PASSED.contains(place)) {
            return;
        }
        if (dialect == Dialect.MYSQL) {
            requireTransactions(connection, prefix);
        } else {
            requireLogged(connection, prefix);
        }
        if (PASSED.size() >= PASSED_MAX) {
            PASSED.clear();
        }
        PASSED.add(place);
        passedToken = term.token();
    }

    /** @param prefix the quoted schema and a dot, or nothing */
    private static void requireTransactions(Connection connection, String prefix) throws SQLException {
        for (String table : TABLES) {
            Matcher engine = ENGINE.matcher(definition(connection, prefix + table));
            if (engine.find() && WITHOUT_TRANSACTIONS.contains(engine.group(1).toLowerCase(Locale.ROOT))) {
                throw refusal(
                        prefix + table,
                        "has the engine " + engine.group(1) + ", which has no transactions",
                        "ENGINE=InnoDB");
            }
        }
    }

    /**
     * Returns a table's DDL, or the empty string if the table is missing or this user may not see it. It uses SHOW
     * CREATE TABLE, because querying MySQL's lists of tables would start the transaction's snapshot, too early for a
     * later fence in the same transaction.
     */
    private static String definition(Connection connection, String table) throws SQLException {
        try {
            return Sql.of("SHOW CREATE TABLE " + table)
                    .rows(connection, Sql.UNTIMED, row -> row.getString(2))
                    .get(0);
        } catch (SQLException failure) {
            if (SqlFailures.isNotAllowed(failure)) {
                return "";
            }
            throw failure;
        }
    }

    /**
     * Throws if one of the guard's tables is UNLOGGED. The query runs after a savepoint, so that the write is not
     * aborted if the server refuses access to its catalogue.
     */
    private static void requireLogged(Connection connection, String prefix) throws SQLException {
        Sql query = Sql.of(
                "SELECT relname FROM pg_catalog.pg_class WHERE relpersistence = 'u'"
                        + " AND oid IN (to_regclass(?), to_regclass(?))",
                prefix + FenceTable.NAME,
                prefix + OperationTable.NAME);
        List<String> unlogged = List.of();
        Savepoint before = connection.setSavepoint();
        try {
            unlogged = query.rows(connection, Sql.UNTIMED, row -> row.getString(1));
        } catch (SQLException failure) {
            if (!SqlFailures.isNotAllowed(failure)) {
                throw failure;
            }
            Savepoints.rollBack(connection, before);
        }
        connection.releaseSavepoint(before);
        if (!unlogged.isEmpty()) {
            throw refusal(prefix + unlogged.get(0), "is UNLOGGED, and a crash empties it", "SET LOGGED");
        }
    }

    private static SQLException refusal(String table, String fault, String change) {
        return new SQLException("table " + table + " " + fault + ", so the guard could accept a stale write or misjudge"
                + " a repeated one: run 'ALTER TABLE " + table + " " + change + "'");
    }
}
