package io.mandate.examples;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.postgres.Postgres;
import io.mandate.testkit.StoreProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowingConsumer;

/**
 * The processes of a billing example, and their PostgreSQL server. The example's job is due every second, and writes a
 * row to the table {@code billing_run}.
 */
final class Billing implements AutoCloseable {
    final List<StoreProcess> instances = new ArrayList<>();
    private final EmbeddedPostgres postgres;
    private final Connection database;

    Billing() throws Exception {
        postgres = Postgres.start(builder -> builder.setServerConfig("fsync", "off"));
        database = postgres.getPostgresDatabase().getConnection();
    }

    String url() {
        return postgres.getJdbcUrl("postgres", "postgres");
    }

    void awaitFirstRun() {
        instances
                .get(0)
                .await(
                        "the job has run",
                        Duration.ofMinutes(5),
                        () -> !last("instance").isEmpty());
    }

    /** Pauses the leader at the worst moment: within its transaction, after the guard has let it pass. */
    void pauseLeader() throws Exception {
        holdLeaderInItsWrite();
        StoreProcess paused = replaceLeader(leader -> {
            leader.freeze();
            database.setAutoCommit(true);
        });
        paused.thaw();
        Example.awaitOutput(paused, "term-ended");
    }

    /** Kills the leader after its commit, and before the store has learned that the slot is done. */
    void killLeaderAfterItsCommit() throws Exception {
        holdLeaderInItsWrite();
        String rows = query("SELECT count(*) FROM billing_run");
        replaceLeader(leader -> {
            try (Connection store = postgres.getPostgresDatabase().getConnection();
                    Statement statement = store.createStatement()) {
                store.setAutoCommit(false);
                statement.execute("LOCK TABLE mandate IN SHARE MODE");
                database.setAutoCommit(true);
                eventually(
                        "the leader commits",
                        () -> !query("SELECT count(*) FROM billing_run").equals(rows));
                leader.kill();
                // The server would still run the statements that the dead leader has sent.
                query("SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_locks WHERE NOT granted");
            }
        });
    }

    private void holdLeaderInItsWrite() throws SQLException {
        database.setAutoCommit(false);
        query("LOCK TABLE billing_run IN SHARE MODE");
        eventually(
                "the leader writes",
                () -> !query("SELECT 1 FROM pg_locks WHERE relation = 'billing_run'::regclass AND NOT granted")
                        .isEmpty());
    }

    /** Applies the fault to the leader, and returns that process when another instance has run the job. */
    StoreProcess replaceLeader(ThrowingConsumer<StoreProcess> fault) throws SQLException, IOException {
        String name = last("instance");
        StoreProcess leader = processOf(name);
        fault.accept(leader);
        eventually(
                "another instance than " + name + " runs the job",
                () -> !last("instance").equals(name));
        return leader;
    }

    private StoreProcess processOf(String candidate) throws IOException {
        for (StoreProcess instance : instances) {
            if (Files.readString(instance.log()).contains("term-began election=billing candidate=" + candidate + " ")) {
                return instance;
            }
        }
        throw new AssertionError("no process has led as " + candidate);
    }

    void assertEachSlotRanOnce() throws SQLException {
        assertThat(query("""
                SELECT slot FROM (
                    SELECT slot, slot - lag(slot) OVER runs AS step, token - lag(token) OVER runs AS growth
                    FROM billing_run WINDOW runs AS (ORDER BY slot)) AS steps
                WHERE step <> '1 second' OR growth < 0"""))
                .as(
                        "a slot that ran twice, after a gap, or in an earlier term, among%n%s%n",
                        query("SELECT string_agg(billing_run::text, E'\\n' ORDER BY slot) FROM billing_run"))
                .isEmpty();
    }

    /** Returns a column of the latest slot's row. */
    String last(String column) throws SQLException {
        return query("SELECT " + column + " FROM billing_run ORDER BY slot DESC");
    }

    /** Returns the first value of the result, or an empty string if there is none. */
    String query(String sql) throws SQLException {
        try (Statement statement = database.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : "";
        }
    }

    @Override
    public void close() throws IOException {
        try (postgres) {
            for (StoreProcess instance : instances) {
                instance.close();
            }
        }
    }
}
