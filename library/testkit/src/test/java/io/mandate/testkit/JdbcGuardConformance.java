package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.Guard;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.testkit.internal.LossyProxy;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The suite on a guarded table of a database. */
abstract class JdbcGuardConformance extends GuardConformance<Connection> {
    private static final AtomicInteger TABLES = new AtomicInteger();

    private final String table = "ledger_" + TABLES.incrementAndGet();

    private @Nullable LossyProxy proxy;

    /** The same for all tests. */
    abstract DataSource database();

    /** The same database, by way of another port on this machine. */
    abstract DataSource databaseAt(int port);

    abstract int port();

    @AfterEach
    void closeProxy() throws IOException {
        if (proxy != null) {
            proxy.close();
        }
    }

    @BeforeEach
    void createTables() throws SQLException {
        try (Connection connection = database().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE " + table + " (place INT GENERATED ALWAYS AS IDENTITY, entry VARCHAR(100))");
        }
        guard().createTables();
    }

    private JdbcGuard guard() {
        return JdbcGuard.on(database()).resource(table).build();
    }

    @Override
    protected Guard<Connection> open() {
        return guard();
    }

    @Override
    protected void append(Connection connection, String entry) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + table + " (entry) VALUES (?)")) {
            insert.setString(1, entry);
            insert.executeUpdate();
        }
    }

    /** PostgreSQL aborts the transaction, and H2 undoes only the statement. */
    @Override
    protected void provokeCaughtError(Connection connection) {
        assertThatThrownBy(() -> append(connection, "x".repeat(101))).isInstanceOf(SQLException.class);
    }

    @Override
    protected Guard<Connection> openLosingAnAnswer() throws IOException {
        proxy = LossyProxy.to(port());
        return JdbcGuard.on(losingAnswerToCommit(proxy)).resource(table).build();
    }

    /** Returns a data source that leads through the proxy, and tells the proxy when the commit is sent. */
    private DataSource losingAnswerToCommit(LossyProxy through) {
        DataSource proxied = databaseAt(through.port());
        ClassLoader loader = getClass().getClassLoader();
        return (DataSource) Proxy.newProxyInstance(loader, new Class<?>[] {DataSource.class}, (source, get, none) -> {
            Connection connection = proxied.getConnection();
            // H2 prepares its COMMIT by a request of its own at the first use.
            connection.setAutoCommit(false);
            connection.commit();
            return Proxy.newProxyInstance(loader, new Class<?>[] {Connection.class}, (self, method, arguments) -> {
                if (method.getName().equals("commit")) {
                    through.loseAnswerTo(request -> true);
                }
                try {
                    return method.invoke(connection, arguments);
                } catch (InvocationTargetException thrown) {
                    throw thrown.getCause();
                }
            });
        });
    }

    @Override
    protected Callable<?> createAsOthers() throws SQLException {
        try (Connection connection = database().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("ALTER TABLE " + table + " ADD COLUMN note VARCHAR(20)");
            statement.execute("INSERT INTO " + table + " (entry, note) VALUES ('theirs', 'keep')");
        }
        return () -> column("SELECT CONCAT(place, entry, note) FROM " + table + " WHERE note IS NOT NULL");
    }

    @Override
    protected boolean readersFindData() throws SQLException {
        return !entries().isEmpty();
    }

    @Override
    protected List<String> entries() throws SQLException {
        return column("SELECT entry FROM " + table + " ORDER BY place");
    }

    private List<String> column(String query) throws SQLException {
        try (Connection connection = database().getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> entries = new ArrayList<>();
            while (rows.next()) {
                entries.add(rows.getString(1));
            }
            return entries;
        }
    }
}
