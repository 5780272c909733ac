package io.mandate.store.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hears of changed records by PostgreSQL's notifications, on a connection and a thread that it keeps from the first
 * watch on. Only speed depends on it, because records are polled too. Thread-safe.
 */
final class Notifications {
    private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);
    private static final String CHANNEL = "mandate";

    /** Leases change most often, and nobody watches them. Commits that notify wait for one another in PostgreSQL. */
    private static final String UNHEARD = "lease/";

    /** How long the thread may outlive {@link #close}. */
    private static final int WAIT_MILLIS = 1_000;

    /** After so many waits for nothing the connection is tested: its server may have disappeared without a word. */
    private static final int SILENT_WAITS_MAX = 30;

    private static final int TEST_SECONDS = 5;
    private static final long RETRY_MILLIS = 5_000;

    private final Connections connections;
    private final Transactions transactions = new Transactions();
    private final RecordWatches watches;
    private final CountDownLatch closed = new CountDownLatch(1);
    private @Nullable Thread thread;
    private volatile boolean hears;
    /** Only of the thread. */
    private boolean failing;

    Notifications(Connections connections, RecordWatches watches) {
        this.connections = connections;
        this.watches = watches;
    }

    /** What is added to the statement that writes a record. The statement then returns a row if it has written. */
    static String clause(String record) {
        return record.startsWith(UNHEARD) ? "" : " RETURNING pg_notify('" + CHANNEL + "', name)";
    }

    /** Begins to listen if that has not begun, and returns whether it works already. */
    synchronized boolean hears() {
        if (thread == null && !isClosed()) {
            thread = new Thread(this::hear, "mandate-jdbc-notifications");
            thread.setDaemon(true);
            thread.start();
        }
        return hears;
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    void close() {
        closed.countDown();
    }

    private void hear() {
        while (!isClosed()) {
            try {
                Connection connection = connections.take();
                try {
                    transactions.run(connection, this::hearOn);
                } finally {
                    connections.giveBack(connection);
                }
            } catch (SQLException | RuntimeException failure) {
                if (!failing && !isClosed()) {
                    LOG.warn(
                            "notifications-lost cause=\"{}\" consequence=\"changes are polled\"", failure.getMessage());
                }
                failing = true;
            }
            hears = false;
            pause();
        }
    }

    private void pause() {
        try {
            closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException unexpected) {
            close();
        }
    }

    private boolean hearOn(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("LISTEN " + CHANNEL);
            hears = true;
            failing = false;
            // What has changed until now was not heard.
            watches.changed(record -> true);
            int silentWaits = 0;
            while (!isClosed()) {
                Set<String> heard = await(connection);
                watches.changed(heard::contains);
                silentWaits = heard.isEmpty() ? silentWaits + 1 : 0;
                if (silentWaits == SILENT_WAITS_MAX) {
                    silentWaits = 0;
                    if (!connection.isValid(TEST_SECONDS)) {
                        throw new SQLException("the server does not answer");
                    }
                }
            }
            statement.execute("UNLISTEN " + CHANNEL);
            return true;
        }
    }

    /** By reflection: a store does not depend on a driver, and JDBC itself has no notifications. */
    private Set<String> await(Connection connection) throws SQLException {
        ClassLoader drivers = connection.getClass().getClassLoader();
        Set<String> records = new HashSet<>();
        try {
            Class<?> driver = Class.forName("org.postgresql.PGConnection", true, drivers);
            Object[] heard = (Object[])
                    driver.getMethod("getNotifications", int.class).invoke(connection.unwrap(driver), WAIT_MILLIS);
            Method record = Class.forName("org.postgresql.PGNotification", true, drivers)
                    .getMethod("getParameter");
            for (Object notification : heard == null ? new Object[0] : heard) {
                records.add((String) record.invoke(notification));
            }
        } catch (ReflectiveOperationException failure) {
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            if (cause instanceof SQLException lost) {
                throw lost;
            }
            throw new SQLException("PostgreSQL's driver has no notifications: " + cause, failure);
        }
        return records;
    }
}
