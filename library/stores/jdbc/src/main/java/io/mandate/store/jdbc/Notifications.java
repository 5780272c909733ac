package io.mandate.store.jdbc;

import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.records.CasStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives PostgreSQL's notifications of changed records with {@code LISTEN}, on a dedicated connection from the data
 * source that the user has configured for that. From the first watch on, it uses that connection and two threads: a
 * listener, and a supervisor that replaces a listener which hangs. Thread-safe.
 */
final class Notifications implements Listening {
    static final String LOST = "notifications-lost cause=\"{}\" consequence=\"changes are polled\"";

    private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);
    static final String CHANNEL = "mandate";

    /** The length of one wait for notifications, which is also how long a listener may outlive {@link #close}. */
    private static final int WAIT_MILLIS = 1_000;

    /** How often the connection is tested, how long an answer may take, and the pause before another connection. */
    private static final int INTERVAL_MILLIS = 5_000;

    /** A listener that shows no progress for this many intervals is assumed to hang in the driver, and is replaced. */
    private static final int INTERVALS_MAX = 3;

    /**
     * The limit of listener threads, including those that hang. Each hanging thread doubles the pause before the next
     * listener starts.
     */
    private static final int LISTENERS_MAX = 16;

    private final Connections connections;
    private final Transactions transactions = new Transactions();
    private final RecordWatches watches;
    private final int intervalMillis;
    private final CountDownLatch closed = new CountDownLatch(1);
    private boolean begun;
    private volatile @Nullable Listener present;
    private volatile boolean failing;

    Notifications(Connections connections, RecordWatches watches) {
        this(connections, watches, INTERVAL_MILLIS);
    }

    Notifications(Connections connections, RecordWatches watches, int intervalMillis) {
        this.connections = connections;
        this.watches = watches;
        this.intervalMillis = intervalMillis;
    }

    static void logThatCockroachHasNone() {
        LOG.info("notifications-given-up cause=\"CockroachDB has none\" consequence=\"changes are polled\"");
    }

    /**
     * Returns the clause that makes a write send a notification, and return a row if it has written. It is empty for
     * leases and barriers, because nobody watches them, and commits that notify wait for one another.
     */
    static String clause(String record) {
        return CasStore.isLease(record) || record.startsWith(CheckedTable.BARRIERS)
                ? ""
                : " RETURNING pg_notify('" + CHANNEL + "', name)";
    }

    /** Whether a statement was not carried out because the user may not run its {@link #clause}. */
    static boolean isRefused(SQLException failure) {
        return "42501".equals(failure.getSQLState())
                && String.valueOf(failure.getMessage()).contains("pg_notify");
    }

    @Override
    public synchronized boolean hears() {
        if (!begun && !isClosed()) {
            begun = true;
            Daemons.start(this::supervise, "mandate-jdbc-notifications");
        }
        Listener listener = present;
        return listener != null && listener.hears;
    }

    /**
     * Stops listening for good if a request fails, and none has succeeded since the listener took its connection. The
     * listener then probably holds the pool's only connection, and JDBC has no way to ask for a pool's size.
     */
    @Override
    public void asked(CompletableFuture<?> request) {
        Listener listener = present;
        if (listener == null || !listener.hears || listener.leavesRoom || !connections.isBorrowed()) {
            return;
        }
        request.whenComplete((answer, failure) -> {
            if (failure == null) {
                listener.leavesRoom = true;
            } else if (listener.hears && !listener.leavesRoom && !isClosed()) {
                closed.countDown();
                LOG.warn("notifications-given-up cause=\"the store gets no connection while the listener holds one\""
                        + " consequence=\"changes are polled\" remedy=\"give the pool at least two connections\"");
            }
        });
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    @Override
    public void close() {
        closed.countDown();
        connections.close();
    }

    /**
     * Starts listeners and replaces them. It never calls the driver, so that it can replace a listener that hangs
     * there.
     */
    private void supervise() {
        List<Thread> threads = new ArrayList<>();
        try {
            do {
                if (threads.size() < LISTENERS_MAX) {
                    Listener listener = new Listener();
                    present = listener;
                    Thread thread = Daemons.start(listener, "mandate-jdbc-listener");
                    threads.add(thread);
                    follow(listener, thread);
                    present = null;
                }
                threads.removeIf(thread -> !thread.isAlive());
            } while (!closed.await((long) intervalMillis << threads.size(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException unexpected) {
            closed.countDown();
        }
    }

    private void follow(Listener listener, Thread thread) throws InterruptedException {
        while (thread.isAlive() && !isClosed()) {
            if (!listener.progressed.getAndSet(false)) {
                lost("the driver hangs");
                return;
            }
            thread.join((long) INTERVALS_MAX * intervalMillis + WAIT_MILLIS);
        }
    }

    private void lost(@Nullable String cause) {
        if (!failing && !isClosed()) {
            LOG.warn(LOST, LogText.escaped(cause));
        }
        failing = true;
    }

    /** Listens on one connection after the other, until one fails. */
    private final class Listener implements Runnable {
        private final AtomicBoolean progressed = new AtomicBoolean(true);
        private volatile boolean hears;
        private volatile boolean leavesRoom;

        @Override
        public void run() {
            try {
                while (isWanted()) {
                    listenOn(connections.take());
                }
            } catch (SQLException | RuntimeException failure) {
                lost(failure.getMessage());
            }
        }

        private boolean isWanted() {
            return equals(present) && !isClosed();
        }

        private void listenOn(Connection connection) throws SQLException {
            boolean sound = false;
            try {
                sound = NetworkTimeout.run(
                        connection, intervalMillis, limited -> transactions.run(limited, this::hear));
            } finally {
                hears = false;
                if (sound) {
                    connections.giveBack(connection);
                } else {
                    connections.discard(connection);
                }
            }
        }

        /**
         * Listens on the connection. It returns once the connection is old, so that the connection's source can replace
         * it.
         */
        private boolean hear(Connection connection) throws SQLException {
            if (Dialect.of(connection) == Dialect.COCKROACHDB) {
                // Stop listening for good. CockroachDB has no LISTEN, and each failure here would close the store's
                // idle connections.
                logThatCockroachHasNone();
                closed.countDown();
                return true;
            }
            long startNanos = System.nanoTime();
            while (isWanted() && System.nanoTime() - startNanos < DriverConnections.AGE_NANOS_MAX) {
                // Test the connection, because the server may have disappeared without a TCP reset, or have become a
                // standby.
                if ("on".equals(Queries.text(connection, "SHOW transaction_read_only"))) {
                    throw new SQLException("the server is a standby, or read-only");
                }
                Queries.execute(connection, "LISTEN " + CHANNEL);
                progressed.set(true);
                if (!hears) {
                    hears = true;
                    failing = false;
                    // Trigger all watches, because changes before the LISTEN were not notified.
                    watches.changed(record -> true);
                }
                long testNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(intervalMillis);
                while (isWanted() && testNanos - System.nanoTime() > 0) {
                    watches.changed(new PostgresDriver.Inbox(connection).await(WAIT_MILLIS)::contains);
                }
            }
            Queries.execute(connection, "UNLISTEN " + CHANNEL);
            return true;
        }
    }
}
