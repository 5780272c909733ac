package io.mandate.bench.guards;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.Election;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;

/**
 * A candidate that commits one guarded write in each term, and then stays inside a second one. It prints each step with
 * {@link System#nanoTime}, which on Linux is the same clock in all processes.
 */
public final class StuckWriter {
    private final String name;
    private final JdbcGuard guard;

    private StuckWriter(String name, JdbcGuard guard) {
        this.name = name;
        this.guard = guard;
    }

    /**
     * The arguments are the URL of the database; the name of the election, the resource and the row; and the TTL and
     * the grace of early take-over in milliseconds.
     */
    public static void main(String[] arguments) throws Exception {
        HikariDataSource database = new HikariDataSource();
        database.setJdbcUrl(arguments[0]);
        database.setMaximumPoolSize(2);
        JdbcGuard guard = JdbcGuard.on(database).resource(arguments[1]).build();
        guard.createTables();
        try (database;
                LeaseStore store = Stores.open(arguments[0]);
                Election election = Election.on(store)
                        .name(arguments[1])
                        .ttl(Duration.ofMillis(Long.parseLong(arguments[2])))
                        .earlyTakeOver(Duration.ofMillis(Long.parseLong(arguments[3])))
                        .join()) {
            report("joined");
            election.runWhileLeading(new StuckWriter(arguments[1], guard)::lead);
        }
    }

    /** Prints a step with its time. */
    public static void report(String step) {
        long nanos = System.nanoTime();
        System.out.println(step + " " + nanos);
    }

    private void lead(Term term) {
        // Printed after the write, so that the output is no part of the measured time.
        long beganNanos = System.nanoTime();
        while (!commits(term)) {
            report("failed");
        }
        report("committed");
        System.out.println("began " + beganNanos);
        guard.update(term, connection -> {
            count(connection, name);
            report("inside");
            return term.ended().get();
        });
    }

    private boolean commits(Term term) {
        try {
            return guard.update(term, connection -> count(connection, name)) == 1;
        } catch (GuardException failed) {
            System.err.println(name + ": " + failed.getMessage());
            return false;
        }
    }

    /** Writes the row with this name. */
    public static int count(Connection connection, String name) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE counter SET writes = writes + 1 WHERE name = ?")) {
            update.setString(1, name);
            return update.executeUpdate();
        }
    }
}
