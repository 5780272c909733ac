package io.mandate.bench.elections;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** Each candidate waits in {@code pg_advisory_lock}, on a connection of its own. There is no TTL and no token. */
record AdvisoryLockHost(String address) implements Host {
    @Override
    public Candidate campaign(String election, Runnable leads) throws SQLException {
        Connection connection = DriverManager.getConnection(address);
        new Thread(() -> lock(connection, election, leads), "advisory-lock").start();
        return () -> {
            try {
                connection.close();
            } catch (SQLException failed) {
                throw new IOException(failed);
            }
        };
    }

    private static void lock(Connection connection, String election, Runnable leads) {
        try (PreparedStatement lock = connection.prepareStatement("SELECT pg_advisory_lock(hashtext(?))")) {
            lock.setString(1, election);
            lock.execute();
            leads.run();
        } catch (SQLException failed) {
            System.err.println("no advisory lock for " + election + ": " + failed);
        }
    }

    @Override
    public void close() {}
}
