package io.mandate.bench.guards;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.bench.page.Findings;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.Enforcement;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.fixtures.ServedStore;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.sql.DataSource;

/**
 * The time of a guarded write with and without {@link Enforcement}. Both sides have the same JVM and session, and a
 * schema of their own. They take turns after every write, in the order A B B A, so that both meet the same noise. The
 * server has no fsync, which would hide the cost of the triggers.
 */
public final class EnforcementCost {
    private static final String TABLES = """
            CREATE SCHEMA %1$s;
            CREATE TABLE %1$s.counter (id integer PRIMARY KEY, writes bigint);
            INSERT INTO %1$s.counter VALUES (1, 0);
            CREATE TABLE %1$s.whole (id bigserial PRIMARY KEY, amount integer);
            CREATE TABLE %1$s.split (id bigserial PRIMARY KEY, amount integer) PARTITION BY RANGE (id);
            CREATE TABLE %1$s.rest PARTITION OF %1$s.split DEFAULT
            """;

    private static final String COUNT = "UPDATE %s.counter SET writes = writes + 1 WHERE id = 1";

    /** @param sql with a place for the schema */
    private record Kind(String name, boolean isOnce, String sql) {}

    private static final List<Kind> KINDS = List.of(
            new Kind("update", false, COUNT),
            new Kind("once", true, COUNT),
            new Kind("100 rows", false, "INSERT INTO %s.whole (amount) SELECT generate_series(1, 100)"),
            new Kind("1 row, partitioned", false, "INSERT INTO %s.split (amount) VALUES (1)"),
            new Kind("100 rows, partitioned", false, "INSERT INTO %s.split (amount) SELECT generate_series(1, 100)"));

    private record Side(String schema, JdbcGuard guard) {}

    private EnforcementCost() {}

    /** Each round gives one sample of each kind of write on each side, after half as many rounds of warm-up. */
    public static void measure(Findings findings, int rounds) throws Exception {
        try (ServedStore server = ServedStore.postgres();
                LeaseStore store = Stores.open(server.address());
                Election election = Election.on(store)
                        .name("bench")
                        .ttl(Duration.ofMinutes(1))
                        .join();
                Leadership leadership = election.lead().get()) {
            measure(findings, rounds, leadership.term(), server.address());
        }
    }

    private static void measure(Findings findings, int rounds, Term term, String url) throws SQLException {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            pool.setMaximumPoolSize(1);
            List<Side> sides = new ArrayList<>(List.of(side(pool, "plain"), side(pool, "enforced")));
            for (String table : List.of("counter", "whole", "split")) {
                Enforcement.on("enforced." + table)
                        .resource("bench")
                        .schema("enforced")
                        .apply(pool);
            }
            for (Kind kind : KINDS) {
                for (int round = -rounds / 2; round < rounds; round++) {
                    for (Side side : sides) {
                        double millis = millisOfOne(side, kind, term, round);
                        if (round >= 0) {
                            findings.add(kind.name, side.schema, millis);
                        }
                    }
                    Collections.reverse(sides);
                }
            }
        }
    }

    private static Side side(DataSource pool, String schema) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            execute(connection, TABLES.formatted(schema));
        }
        JdbcGuard guard = JdbcGuard.on(pool).resource("bench").schema(schema).build();
        guard.createTables();
        return new Side(schema, guard);
    }

    private static double millisOfOne(Side side, Kind kind, Term term, int round) {
        String sql = kind.sql.formatted(side.schema);
        long startNanos = System.nanoTime();
        if (kind.isOnce) {
            side.guard.once(term, "operation" + round, connection -> execute(connection, sql));
        } else {
            side.guard.update(term, connection -> execute(connection, sql));
        }
        return (System.nanoTime() - startNanos) / 1e6;
    }

    private static String execute(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.execute();
            return "";
        }
    }
}
