package example.sessions;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Term;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** A database with the table {@code invoice}, and the pools of the instances that use it. */
final class Rig implements AutoCloseable {
    interface Work {
        void run() throws Exception;
    }

    final String url;

    private final List<HikariDataSource> pools = new ArrayList<>();

    Rig(String url) throws SQLException {
        this.url = url;
        admin("CREATE TABLE invoice (id INT PRIMARY KEY, author VARCHAR(20))");
    }

    /** Returns a term that never notices by itself that it is over, like that of a frozen leader. */
    static Term term(long token) {
        return StoppedTerm.of("shop", "instance", token);
    }

    static void as(long token, Work work) throws Exception {
        as(SessionGuard.on(), term(token), work);
    }

    static void as(SessionGuard guard, Term term, Work work) throws Exception {
        guard.call(term, () -> {
            work.run();
            return term;
        });
    }

    WatchedDataSource pool() {
        return pool(pool -> {});
    }

    /** Returns a pool of one connection, so that each borrowing meets what the one before has left. */
    WatchedDataSource pool(Consumer<HikariDataSource> settings) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        pool.setMinimumIdle(0);
        settings.accept(pool);
        pools.add(pool);
        return JdbcJob.watch(pool);
    }

    /** Returns the first column of the last statement. */
    List<String> admin(String... texts) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return run(connection, texts);
        }
    }

    List<String> authors() throws SQLException {
        return admin("SELECT author FROM invoice ORDER BY id");
    }

    static String insert(int id, String author) {
        return "INSERT INTO invoice VALUES (" + id + ", '" + author + "')";
    }

    static List<String> run(DataSource pool, String... texts) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return run(connection, texts);
        }
    }

    static List<String> run(Connection connection, String... texts) throws SQLException {
        List<String> column = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            for (String text : texts) {
                column.clear();
                if (statement.execute(text)) {
                    for (ResultSet row = statement.getResultSet(); row.next(); ) {
                        column.add(row.getString(1));
                    }
                }
            }
        }
        return column;
    }

    /** Returns a connection on which a term has written, and has frozen before the commit. */
    static Connection frozenInTransaction(SessionGuard guard, Term term, DataSource pool, String write)
            throws Exception {
        return guard.call(term, () -> {
            Connection connection = pool.getConnection();
            connection.setAutoCommit(false);
            run(connection, write);
            return connection;
        });
    }

    static Connection frozenInTransaction(long token, DataSource pool, String write) throws Exception {
        return frozenInTransaction(SessionGuard.on(), term(token), pool, write);
    }

    @Override
    public void close() {
        pools.forEach(HikariDataSource::close);
    }
}
