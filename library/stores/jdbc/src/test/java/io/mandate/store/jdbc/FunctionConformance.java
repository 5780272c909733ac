package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.guard.Guard;
import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.testkit.GuardConformance;
import io.mandate.testkit.internal.LossyProxy;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The guards' suite through the SQL functions. */
abstract class FunctionConformance extends GuardConformance<Connection> {
    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final Set<Server> INSTALLED = ConcurrentHashMap.newKeySet();

    final String ledger = "function_ledger_" + NUMBERS.incrementAndGet();
    final Server server;
    final DataSource database;
    private @Nullable LossyProxy proxy;

    FunctionConformance(Server server) {
        this.server = server;
        this.database = server.pool();
    }

    @BeforeEach
    void createTables() throws SQLException {
        synchronized (INSTALLED) {
            if (!INSTALLED.contains(server)) {
                // Other tests have the guard's tables in schemas beside this one.
                GuardFunctions.install(database, server == Server.POSTGRESQL ? "public" : "mandate");
                INSTALLED.add(server);
            }
        }
        execute("CREATE TABLE " + ledger + " (place INT NOT NULL PRIMARY KEY, entry VARCHAR(100), note VARCHAR(20))");
    }

    @AfterEach
    void closeProxy() throws IOException {
        if (proxy != null) {
            proxy.close();
        }
    }

    JdbcGuard java() {
        return JdbcGuard.on(database).resource(ledger).build();
    }

    @Override
    protected Guard<Connection> open() {
        return new FunctionGuard(database, ledger, () -> {});
    }

    @Override
    protected Guard<Connection> openLosingAnAnswer() throws IOException {
        int port = URI.create(server.url().substring("jdbc:".length())).getPort();
        LossyProxy lossy = LossyProxy.to(port);
        proxy = lossy;
        DataSource proxied = Server.at(server.url().replace(":" + port + "/", ":" + lossy.port() + "/"));
        return new FunctionGuard(proxied, ledger, () -> lossy.loseAnswerTo(request -> true));
    }

    @Override
    protected void append(Connection connection, String entry) throws SQLException {
        String insert = "INSERT INTO " + ledger + " (place, entry) VALUES (?, ?)";
        FunctionGuard.value(connection, insert, NUMBERS.incrementAndGet(), entry);
    }

    @Override
    protected void provokeCaughtError(Connection connection) {
        assertThatThrownBy(() -> Queries.execute(connection, "INSERT INTO " + ledger + " (place) VALUES (NULL)"))
                .isInstanceOf(SQLException.class);
    }

    @Override
    protected Callable<?> createAsOthers() throws SQLException {
        execute("INSERT INTO " + ledger + " VALUES (0, 'theirs', 'keep')");
        return () -> column("SELECT note FROM " + ledger + " WHERE place = 0");
    }

    @Override
    protected boolean readersFindData() throws SQLException {
        return !entries().isEmpty();
    }

    @Override
    protected List<String> entries() throws SQLException {
        return column("SELECT entry FROM " + ledger + " ORDER BY place");
    }

    List<String> column(String query) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return Queries.rows(connection, query).stream()
                    .map(row -> row.get(0))
                    .toList();
        }
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = database.getConnection()) {
            Queries.execute(connection, sql);
        }
    }
}
