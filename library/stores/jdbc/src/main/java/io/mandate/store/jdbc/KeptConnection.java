package io.mandate.store.jdbc;

import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.records.CasStore;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * Supports early take-over on PostgreSQL, by letting other clients detect that a lease holder's connection has closed.
 * A dedicated thread keeps a connection open that holds an advisory lock with a random key. A client that can acquire
 * the lock knows that the connection is gone. Thread-safe.
 *
 * <p>A restart or failover also frees all locks. So the connection's published name contains the key and the server's
 * <em>incarnation</em>, which is derived from its start time and the time of its last statistics reset. A free lock
 * counts only in the same incarnation.
 *
 * <p>Advisory locks are local to one database of one server. So the name is published only after the store's ordinary
 * connections have seen the lock. Otherwise other clients could take a live holder for dead.
 */
final class KeptConnection implements LeaseBinding {
    /**
     * The SQL expression for the incarnation, which identifies one run of the server. The start time is not enough: the
     * crash of a backend clears all locks and resets the statistics, but keeps the start time.
     */
    private static final String INCARNATION = "concat((extract(epoch FROM pg_postmaster_start_time()) * 1000)::bigint,"
            + " '/', (extract(epoch FROM pg_stat_get_bgwriter_stat_reset_time()) * 1000)::bigint)";

    private static final String CLOSED = "SELECT name FROM unnest(string_to_array(?, ' ')) name"
            + " WHERE CASE WHEN pg_try_advisory_xact_lock_shared(split_part(name, '@', 1)::bigint)"
            + " THEN split_part(name, '@', 2) = " + INCARNATION + " END";

    /**
     * The statement that adjusts the session's timeouts, so that the server does not close the connection of a holder
     * that is only silent. It sets only the settings that exist, because older servers lack some of them.
     */
    private static final String TOLERATE_SILENCE =
            "SELECT set_config(name, CASE name WHEN 'tcp_keepalives_idle' THEN ? ELSE '0' END, false) FROM pg_settings"
                    + " WHERE name IN ('idle_session_timeout', 'tcp_user_timeout', 'tcp_keepalives_idle')";

    /** The largest TCP keepalive idle time that Linux accepts. */
    private static final long KEEPALIVE_SECONDS_MAX = 32_767;

    /** The length of one wait on the connection, which is also how long the connection may outlive {@link #close}. */
    private static final int WAIT_MILLIS = 250;

    /** A statement is sent after this many waits, so that proxies do not consider the connection idle. */
    private static final int WAITS_PER_TEST = 20;

    private static final Duration PAUSE_MAX = Duration.ofMillis(3_200);

    /**
     * The pauses between connection attempts. Even the first retry is delayed, so that after a reset of all connections
     * the urgent lease renewal reconnects first.
     */
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(100), PAUSE_MAX);

    private static final SecureRandom KEYS = new SecureRandom();

    private final Connections connections;
    private final Transactions transactions = new Transactions();
    private final int silenceMillis;
    private final LongFunction<CompletableFuture<Boolean>> isSeenByStore;
    private final CasStore.ConnectionListener listener;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** The number of connection attempts since a name was last published. Confined to the connection's thread. */
    private int triesSinceOpened;

    /** @param isSeenByStore runs {@link #isLocked} for a key on one of the store's ordinary connections */
    KeptConnection(
            Connections connections,
            LongFunction<CompletableFuture<Boolean>> isSeenByStore,
            long ttlMillis,
            CasStore.ConnectionListener listener) {
        this.connections = connections;
        this.isSeenByStore = isSeenByStore;
        this.silenceMillis = (int) Math.min(Integer.MAX_VALUE, 2 * ttlMillis);
        this.listener = listener;
    }

    /** Returns those of the named connections that have closed, for {@link CasStore#closedAmong}. */
    static Set<String> closedAmong(Connection connection, Set<String> names) throws SQLException {
        return Queries.rows(connection, CLOSED, String.join(" ", names)).stream()
                .map(row -> row.getFirst())
                .collect(Collectors.toSet());
    }

    /** Whether another session of the connection's database has the lock with this key. */
    static boolean isLocked(Connection connection, long key) throws SQLException {
        return !Queries.rows(connection, "SELECT 1 WHERE NOT pg_try_advisory_xact_lock_shared(" + key + ")")
                .isEmpty();
    }

    void start() {
        Daemons.start(this::keep, "mandate-jdbc-kept-connection");
    }

    private void keep() {
        try {
            do {
                triesSinceOpened++;
                try {
                    use(connections.take());
                } catch (SQLException | RuntimeException failure) {
                    if (PAUSES.bound(triesSinceOpened).equals(PAUSE_MAX) && !isClosed()) {
                        listener.unsupported("no connection can be kept at present: " + failure.getMessage());
                    }
                }
            } while (!closed.await(PAUSES.bound(triesSinceOpened).toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException unexpected) {
            close();
        }
    }

    /** Holds the lock on a connection, and then discards the connection, because its session has been changed. */
    private void use(Connection connection) throws SQLException {
        String obstacle = "";
        try {
            obstacle = NetworkTimeout.run(connection, silenceMillis, limited -> transactions.run(limited, this::hold));
        } finally {
            if (obstacle.isEmpty()) {
                connections.discard(connection);
            } else {
                close();
                listener.unsupported(obstacle);
                connections.giveBack(connection);
            }
        }
    }

    /** Holds the lock until this object closes. Returns why the feature is unsupported, or else an empty string. */
    private String hold(Connection connection) throws SQLException {
        if (Dialect.of(connection) != Dialect.POSTGRESQL) {
            return "of the databases, only PostgreSQL reports closed connections";
        }
        if (!PostgresDriver.isDirect(connection)) {
            return "a pooler such as PgBouncer hides the end of a connection from PostgreSQL";
        }
        Queries.rows(
                connection,
                TOLERATE_SILENCE,
                Long.toString(Math.min(KEEPALIVE_SECONDS_MAX, 1 + silenceMillis / 1_000)));
        long key = KEYS.nextLong(Long.MAX_VALUE);
        Queries.execute(connection, "SELECT pg_advisory_lock(" + key + ")");
        String named = "";
        CompletableFuture<Boolean> stillSeen = CompletableFuture.completedFuture(true);
        try {
            while (!isClosed()) {
                // Compute the name again in each round, because it changes when an administrator resets the statistics.
                String name = key + "@" + incarnation(connection);
                if (!name.equals(named)) {
                    requireSeenByStore(key);
                    named = name;
                    triesSinceOpened = 0;
                    listener.opened(name);
                }
                for (int i = 0; i < WAITS_PER_TEST && !isClosed(); i++) {
                    new PostgresDriver.Inbox(connection).await(WAIT_MILLIS);
                    if (!stillSeen.getNow(true)) {
                        throw new SQLException("the store's other connections have moved to another server");
                    }
                }
                // Do not wait for this check, because the loss of this connection must be noticed immediately.
                stillSeen = isSeenByStore.apply(key).exceptionally(unanswered -> true);
            }
            return "";
        } finally {
            if (!named.isEmpty()) {
                listener.lost();
            }
        }
    }

    /** Fails unless the store's connections see the lock. The caller retries, as a failover may be in progress. */
    private void requireSeenByStore(long key) throws SQLException {
        try {
            if (!isSeenByStore.apply(key).join()) {
                throw new SQLException("the data source for notifications leads to another database or server than the"
                        + " store's: give both the same one");
            }
        } catch (CompletionException unanswered) {
            throw new SQLException(Causes.unwrap(unanswered).getMessage(), unanswered);
        }
    }

    private static String incarnation(Connection connection) throws SQLException {
        String incarnation = Queries.text(connection, "SELECT " + INCARNATION + " WHERE NOT pg_is_in_recovery()");
        if (incarnation.isEmpty()) {
            throw new SQLException("the server is a standby");
        }
        return incarnation;
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
