package example.programs;

import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;

/**
 * The ways by which JDBC leads from an object back to its connection. Libraries compare what they find there with the
 * transaction's connection, and close it if it is another.
 */
final class Identity {
    /** Returns the connection that it finds, and adds what it sees on the way. */
    interface Way {
        Connection back(Instance app, Connection borrowed, List<Object> seen) throws SQLException;
    }

    private Identity() {}

    /** Goes a way within a transaction, which must go on afterwards, and then outside one. */
    static Object follow(Instance app, Way way) {
        List<Object> seen = new ArrayList<>();
        app.transaction("jdbcTransactions").executeWithoutResult(status -> {
            app.note(app.jdbc, "before the release");
            releaseWhatIsFound(app, way, seen);
            app.note(app.jdbc, "after the release");
        });
        releaseWhatIsFound(app, way, seen);
        return seen;
    }

    private static void releaseWhatIsFound(Instance app, Way way, List<Object> seen) {
        DataSource pool = app.dataSource("dataSource");
        Connection borrowed = DataSourceUtils.getConnection(pool);
        try {
            Connection found = way.back(app, borrowed, seen);
            seen.add(compare(found, borrowed));
            DataSourceUtils.releaseConnection(found, pool);
            seen.add(borrowed.isClosed() ? "closed" : "open");
        } catch (SQLException failure) {
            DataSourceUtils.releaseConnection(borrowed, pool);
            throw new IllegalStateException(failure);
        }
    }

    private static String compare(Object found, Object known) {
        return "same=" + (found == known) + " equal=" + (found.equals(known) && known.equals(found));
    }

    static Connection ofStatements(Instance app, Connection borrowed, List<Object> seen) throws SQLException {
        try (Statement plain = borrowed.createStatement();
                CallableStatement call = borrowed.prepareCall("CALL twice(?)");
                PreparedStatement prepared = borrowed.prepareStatement("SELECT 1")) {
            seen.add(compare(plain.getConnection(), borrowed));
            seen.add(compare(call.getConnection(), borrowed));
            return prepared.getConnection();
        }
    }

    static Connection ofResultSets(Instance app, Connection borrowed, List<Object> seen) throws SQLException {
        try (Statement plain = borrowed.createStatement();
                PreparedStatement prepared = borrowed.prepareStatement("SELECT id FROM customer")) {
            plain.execute("SELECT id FROM customer");
            seen.add(compare(plain.getResultSet().getStatement(), plain));
            Statement found = prepared.executeQuery().getStatement();
            seen.add(compare(found, prepared));
            return found.getConnection();
        }
    }

    static Connection ofMetadata(Instance app, Connection borrowed, List<Object> seen) throws SQLException {
        return borrowed.getMetaData().getConnection();
    }

    /** JDBC allows such a result set to have no statement. */
    static Connection ofMetadataRows(Instance app, Connection borrowed, List<Object> seen) throws SQLException {
        try (ResultSet tables = borrowed.getMetaData().getTables(borrowed.getCatalog(), null, "customer", null)) {
            Statement found = tables.getStatement();
            seen.add("rows=" + tables.next() + " statement=" + (found != null));
            return found == null ? borrowed : found.getConnection();
        }
    }

    static Connection ofGeneratedKeys(Instance app, Connection borrowed, List<Object> seen) throws SQLException {
        try (PreparedStatement insert =
                borrowed.prepareStatement("INSERT INTO ticket (note) VALUES (?)", Statement.RETURN_GENERATED_KEYS)) {
            insert.setInt(1, app.nextId());
            insert.executeUpdate();
            ResultSet keys = insert.getGeneratedKeys();
            seen.add("key=" + keys.next() + " " + compare(keys.getStatement(), insert));
            return keys.getStatement().getConnection();
        }
    }
}
