package io.mandate.demo;

import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/**
 * A guarded ledger in a table of PostgreSQL, with a row for each entry. The table and those of its {@link JdbcGuard}
 * are in a schema of their own, so dropping that leaves the database as it was.
 */
final class TableLedger implements Ledger {
    private static final int STATEMENT_SECONDS_MAX = 30;

    private final DataSource database;
    private final String schema;
    private final JdbcGuard guard;

    TableLedger(String address, String schema) {
        this.database = new DemoDatabase(address);
        this.schema = '"' + schema + '"';
        this.guard =
                JdbcGuard.on(database).schema(this.schema).resource("ledger").build();
    }

    void create() throws SQLException {
        execute("CREATE SCHEMA " + schema + " CREATE TABLE ledger (number integer PRIMARY KEY, line text NOT NULL)");
        guard.createTables();
    }

    /** Waits for open transactions on the tables. */
    void drop() throws SQLException {
        execute("DROP SCHEMA IF EXISTS " + schema + " CASCADE");
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(STATEMENT_SECONDS_MAX);
            statement.execute(sql);
        }
    }

    @Override
    public Snapshot read() throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT line FROM " + schema + ".ledger ORDER BY number")) {
            StringBuilder text = new StringBuilder();
            int count = 0;
            while (rows.next()) {
                text.append(rows.getString(1)).append('\n');
                count++;
            }
            return new Snapshot(text.toString(), Integer.toString(count));
        }
    }

    @Override
    public boolean append(Term term, Snapshot seen, String line) {
        return append(term, seen, line, () -> {});
    }

    /** The worst moment is before the commit, when the transaction has locked the fence and the entry's number. */
    @Override
    public boolean append(Term term, Snapshot seen, String line, Runnable worstMoment) {
        return guard.update(term, connection -> {
            try (PreparedStatement insert = connection.prepareStatement(
                    "INSERT INTO " + schema + ".ledger VALUES (?, ?) ON CONFLICT DO NOTHING")) {
                insert.setInt(1, Integer.parseInt(seen.version()) + 1);
                insert.setString(2, line);
                boolean inserted = insert.executeUpdate() == 1;
                worstMoment.run();
                return inserted;
            }
        });
    }
}
