package io.mandate.bench.guards;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * A leader that writes on demand. For a line "KIND COUNT" on its standard input it writes so often, and prints "took"
 * and the nanoseconds.
 */
final class TimedWriter {
    private final DataSource pool;
    private final JdbcGuard guard;
    private final Term term;
    private long operations;

    private TimedWriter(DataSource pool, JdbcGuard guard, Term term) {
        this.pool = pool;
        this.guard = guard;
        this.term = term;
    }

    /** The arguments are the address of the store, and the URL of an empty database. */
    public static void main(String[] arguments) throws Exception {
        try (HikariDataSource pool = new HikariDataSource();
                LeaseStore store = Stores.open(arguments[0]);
                Election election =
                        Election.on(store).name("bench-" + UUID.randomUUID()).join();
                Leadership leadership = election.lead().get()) {
            pool.setJdbcUrl(arguments[1]);
            try (Connection connection = pool.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE counter (id integer PRIMARY KEY, writes bigint)");
                statement.execute("INSERT INTO counter VALUES (1, 0)");
            }
            JdbcGuard guard = JdbcGuard.on(pool).resource("counter").build();
            guard.createTables();
            new TimedWriter(pool, guard, leadership.term()).obey();
        }
    }

    private void obey() throws Exception {
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            String[] words = order.split(" ", 2);
            long startNanos = System.nanoTime();
            for (int left = Integer.parseInt(words[1]); left > 0; left--) {
                write(words[0]);
            }
            System.out.println("took " + (System.nanoTime() - startNanos));
        }
    }

    private void write(String kind) throws SQLException {
        switch (kind) {
            case "update" -> guard.update(term, TimedWriter::count);
            case "once" -> guard.once(term, "operation-" + ++operations, TimedWriter::count);
            case "enter" -> {
                try (Connection connection = pool.getConnection()) {
                    connection.setAutoCommit(false);
                    FencedTransaction fenced = guard.enter(term, connection);
                    count(connection);
                    fenced.confirm();
                    connection.commit();
                }
            }
            default -> throw new IllegalArgumentException("no kind of write: " + kind);
        }
    }

    private static String count(Connection connection) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE counter SET writes = writes + 1 WHERE id = 1")) {
            return Integer.toString(update.executeUpdate());
        }
    }
}
