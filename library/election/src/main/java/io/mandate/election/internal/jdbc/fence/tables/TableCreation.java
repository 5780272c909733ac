package io.mandate.election.internal.jdbc.fence.tables;

import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.TableDefinitions;
import io.mandate.election.internal.jdbc.fence.operations.OperationTable;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Creates the JDBC guard's tables if they are missing. It queries them first, because {@code CREATE TABLE IF NOT
 * EXISTS} needs the right to create tables, and not every database supports it. Each DDL statement runs in its own
 * transaction, as most databases require. Thread-safe.
 */
public final class TableCreation {
    /**
     * The limit of tries to create the tables. When several processes start together, each DDL statement may fail in
     * all of them but one.
     */
    private static final int TRIES_MAX = 20;

    private interface Text {
        String on(Connection connection) throws SQLException;
    }

    private final DataSource dataSource;
    private final GuardSchema schema;

    public TableCreation(DataSource dataSource, GuardSchema schema) {
        this.dataSource = dataSource;
        this.schema = schema;
    }

    /** Creates the missing tables, and warns if there is a {@link SecondFence}. */
    public void run() throws SQLException {
        for (int tries = 1; ; tries++) {
            try {
                boolean isNew = createMissing();
                SecondFence.survey(dataSource, schema.name(), isNew);
                return;
            } catch (SQLException failure) {
                if (!SqlFailures.isLostCreation(failure) || tries == TRIES_MAX) {
                    throw failure;
                }
            }
        }
    }

    /** Creates the missing tables and the index, and returns whether the fence table was missing. */
    private boolean createMissing() throws SQLException {
        TableDefinitions definitions;
        try (Connection connection = dataSource.getConnection()) {
            definitions = new TableDefinitions(Dialect.of(connection));
        }
        boolean isNew = !has(FenceTable.NAME);
        if (isNew) {
            execute(connection -> definitions.fence(newTable(connection, FenceTable.NAME)));
        }
        if (!has(OperationTable.NAME)) {
            execute(connection -> definitions.operations(newTable(connection, OperationTable.NAME)));
        }
        if (definitions.needsIndex() && !hasIndex()) {
            execute(on(OperationTable.NAME, definitions::index));
        }
        return isNew;
    }

    /**
     * Returns the name under which to create a table. On PostgreSQL without a named schema, the table goes into the
     * schema in which the search path finds a fence table, if it finds one. By default PostgreSQL would use the first
     * schema of the search path, where the new table would hide a table in a later schema that this user could not
     * read.
     */
    private String newTable(Connection connection, String table) throws SQLException {
        if (schema.name() != null || Dialect.exactlyOf(connection) != Dialect.POSTGRESQL) {
            return schema.table(connection, table);
        }
        List<String> found = Sql.of("SELECT relnamespace::regnamespace::text FROM pg_catalog.pg_class"
                        + " WHERE oid = to_regclass('mandate_fence')")
                .rows(connection, Sql.UNTIMED, row -> row.getString(1));
        return found.isEmpty() ? table : found.get(0) + "." + table;
    }

    private boolean has(String table) {
        return succeeds(on(table, name -> "SELECT token FROM " + name + " WHERE 1 = 0"));
    }

    /** Whether the index exists on Spanner, where a query fails if its hint names a missing index. */
    private boolean hasIndex() {
        return succeeds(connection -> {
            String table = schema.table(connection, OperationTable.NAME);
            String hint = Dialect.of(connection) == Dialect.SPANNER
                    ? "@{FORCE_INDEX=`" + table.replace("`", "") + "_number`}"
                    : " /*@ FORCE_INDEX=" + OperationTable.NAME + "_number */";
            return "SELECT operation_number FROM " + table + hint + " WHERE resource = ''";
        });
    }

    private Text on(String table, Function<String, String> statement) {
        return connection -> statement.apply(schema.table(connection, table));
    }

    private boolean succeeds(Text query) {
        try (Transaction transaction = Transaction.begin(dataSource, null);
                Statement statement = transaction.connection().createStatement()) {
            statement.executeQuery(query.on(transaction.connection())).close();
            return true;
        } catch (SQLException missing) {
            return false;
        }
    }

    private void execute(Text text) throws SQLException {
        try (Transaction transaction = Transaction.begin(dataSource, null)) {
            Connection connection = transaction.connection();
            String sql = text.on(connection);
            // Use auto-commit on PostgreSQL, where a process that froze before committing its DDL would block all other
            // processes.
            boolean commitsAtOnce = Dialect.of(connection) == Dialect.POSTGRESQL;
            connection.setAutoCommit(commitsAtOnce);
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            } finally {
                connection.setAutoCommit(false);
            }
            transaction.commit();
        }
    }
}
