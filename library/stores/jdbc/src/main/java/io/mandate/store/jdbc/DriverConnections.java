package io.mandate.store.jdbc;

import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small connection pool that belongs to the store. It reuses connections while they work, closes spare ones, and
 * replaces each after some minutes, because the address may point to another server by then. Thread-safe.
 */
final class DriverConnections implements Connections {
    private static final Logger LOG = LoggerFactory.getLogger(DriverConnections.class);
    /**
     * A connection is reused without validation if it was idle for less than this time, or if its last use took at
     * least this time.
     */
    private static final long TRUSTED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long a spare connection may be idle. This limit does not apply to the most recently used one. */
    static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /**
     * The age at which a connection is replaced, because an address can move to another server while the former one
     * still answers.
     */
    static final long AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    private static final long REPLACEMENT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CLOSE_MILLIS_MAX = 1_000;

    /** An idle connection. It is a class rather than a record, so that instances are compared by identity. */
    private static final class Idle {
        private final Connection connection;
        private final long loginNanos;
        private final long sinceNanos;
        private final boolean slow;

        Idle(Connection connection, long loginNanos, long sinceNanos, boolean slow) {
            this.connection = connection;
            this.loginNanos = loginNanos;
            this.sinceNanos = sinceNanos;
            this.slow = slow;
        }
    }

    private record Taken(long loginNanos, long sinceNanos) {}

    private final Login login;
    private final LongSupplier clock;
    /** The idle connections, with the most recently used one first. */
    private final ConcurrentLinkedDeque<Idle> idle = new ConcurrentLinkedDeque<>();

    private final Map<Connection, Taken> lent = Collections.synchronizedMap(new IdentityHashMap<>());
    private final AtomicBoolean replacing = new AtomicBoolean();
    private volatile long nextReplacementNanos;
    /** Connections that were opened up to this time have been replaced, and are closed when they are idle. */
    private volatile long retiredUntilNanos;

    private volatile boolean closed;

    DriverConnections(Login login) {
        this(login, System::nanoTime);
    }

    /** @param clock a monotonic clock in nanoseconds, like {@link System#nanoTime} */
    DriverConnections(Login login, LongSupplier clock) {
        this.login = login;
        this.clock = clock;
        this.nextReplacementNanos = clock.getAsLong();
        this.retiredUntilNanos = clock.getAsLong() - AGE_NANOS_MAX;
    }

    @Override
    public Connection take() throws SQLException {
        return take(1);
    }

    @Override
    public Connection take(int testSeconds) throws SQLException {
        Connection kept = takeIdle(testSeconds);
        long now = clock.getAsLong();
        return kept == null ? taken(login.open(), now) : kept;
    }

    /** Returns a working idle connection, or null if there is none and a new connection would have to be opened. */
    @Nullable
    Connection takeIdle(int testSeconds) throws SQLException {
        Idle kept = idle.poll();
        long now = clock.getAsLong();
        if (kept == null) {
            return null;
        }
        boolean trusted = kept.slow || now - kept.sinceNanos < TRUSTED_NANOS;
        if (!(trusted ? !kept.connection.isClosed() : works(kept.connection, testSeconds))) {
            discard(kept.connection);
            return null;
        }
        if (now - kept.loginNanos >= AGE_NANOS_MAX && now - nextReplacementNanos >= 0 && !replacing.getAndSet(true)) {
            nextReplacementNanos = now + REPLACEMENT_PAUSE_NANOS;
            Daemons.start(() -> replaceOld(now), "mandate-jdbc-login");
        }
        return taken(kept.connection, kept.loginNanos);
    }

    /** Opens a replacement while the old connections stay in use, so that a slow login cannot delay a renewal. */
    private void replaceOld(long now) {
        try {
            Connection fresh = taken(login.open(), now);
            retiredUntilNanos = now - AGE_NANOS_MAX;
            giveBack(fresh);
        } catch (SQLException | RuntimeException refused) {
            LOG.debug("connection-not-replaced cause=\"{}\"", LogText.escaped(refused.getMessage()));
        } finally {
            replacing.set(false);
        }
    }

    private static boolean works(Connection connection, int seconds) {
        try {
            return connection.isValid(seconds);
        } catch (SQLException broken) {
            return false;
        }
    }

    private Connection taken(Connection connection, long loginNanos) {
        lent.put(connection, new Taken(loginNanos, clock.getAsLong()));
        return connection;
    }

    @Override
    public boolean isOwn(Connection connection) {
        return lent.containsKey(connection);
    }

    @Override
    public void giveBack(Connection connection) {
        long now = clock.getAsLong();
        Taken taken = Objects.requireNonNullElse(lent.remove(connection), new Taken(now, now));
        idle.push(new Idle(connection, taken.loginNanos, now, now - taken.sinceNanos >= TRUSTED_NANOS));
        for (Idle kept : idle) {
            boolean unwanted =
                    closed || kept.loginNanos - retiredUntilNanos <= 0 || now - kept.sinceNanos >= IDLE_NANOS_MAX;
            if (unwanted && idle.remove(kept)) {
                closeQuietly(kept.connection);
            }
        }
    }

    /** Closes all idle connections but the one that was used last. */
    void closeSpares() {
        for (Idle spare : idle.stream().skip(1).toList()) {
            if (idle.remove(spare)) {
                closeQuietly(spare.connection);
            }
        }
    }

    /**
     * Closes a broken connection, and all idle connections too, because they lead to the same server and would each
     * fail a request.
     */
    @Override
    public void discard(Connection connection) {
        lent.remove(connection);
        List<Connection> others = drain();
        closeQuietly(connection);
        others.forEach(DriverConnections::closeQuietly);
    }

    private List<Connection> drain() {
        List<Connection> drained = new ArrayList<>();
        for (Idle kept = idle.poll(); kept != null; kept = idle.poll()) {
            drained.add(kept.connection);
        }
        return drained;
    }

    /** Closes the idle connections on another thread, because the driver may wait for a silent server. */
    @Override
    public void close() {
        closed = true;
        List<Connection> kept = drain();
        if (kept.isEmpty()) {
            return;
        }
        Thread closing = Daemons.start(() -> kept.forEach(DriverConnections::closeQuietly), "mandate-jdbc-close");
        try {
            closing.join(CLOSE_MILLIS_MAX);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    static void closeQuietly(Connection connection) {
        try {
            connection.close();
        } catch (SQLException | RuntimeException broken) {
            // Ignore the failure, because the connection is not used again anyway.
        }
    }
}
