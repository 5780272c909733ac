package io.mandate.store.jdbc;

import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.RequestTimeout;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives PostgreSQL's notifications of changed records on the store's ordinary connections, between requests, so that
 * listening needs no extra connection. Thread-safe.
 *
 * <p>The driver's blocking wait for a notification cannot be interrupted, and would delay requests. So this class polls
 * the socket, which sends nothing to the server and also detects a closed connection. A poll takes any free connection,
 * and first runs {@code LISTEN} on it if needed. A connection receives only the notifications after its {@code LISTEN},
 * so all watches are triggered at that point and no change is missed.
 *
 * <p>Acquiring a worker and a connection costs more CPU time than the poll itself. So an idle store keeps both between
 * polls, in a pause that any request ends ({@link Requests#restUntil}). Only this interruptible pause is lengthened
 * while nothing changes, so a process that starts to wait for a lock notices its release promptly.
 */
final class NotificationsBetweenRequests implements Listening {
    private static final Logger LOG = LoggerFactory.getLogger(NotificationsBetweenRequests.class);

    /**
     * The longest pause between polls after a change. It adds to a hand-over's latency, but each poll costs CPU time.
     */
    private static final long PAUSE_MILLIS_MAX = 50;
    /** The pause of an idle store. */
    private static final long IDLE_PAUSE_MILLIS = 500;
    /**
     * Polls are frequent for this long after a change, because one change in a queue of candidates is often followed by
     * another.
     */
    private static final long URGENT_MILLIS = 10_000;
    /** The pause before a poll is the time since a watch began or was notified of a change, divided by this number. */
    private static final int POLLS_SINCE_CHANGE = 8;
    /**
     * The connection is tested after this long without requests. The server may have disappeared without a TCP reset,
     * which only a statement reveals.
     */
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** The longest use of a connection for polls. Old and spare connections are closed only between two uses. */
    private static final Duration STAY_MAX = Duration.ofSeconds(2);

    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(5));
    /**
     * The number of consecutive failures that causes a warning. A single one only means that a connection has ended,
     * and the next connection listens again.
     */
    private static final int FAILURES_BEFORE_WARNING = 3;

    private final Requests requests;
    private final Connections connections;
    private final RequestTimeout timeout;
    private final RecordWatches watches;
    private final boolean onlyIfDirect;
    private final Set<Connection> listening =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private final AtomicBoolean begun = new AtomicBoolean();
    private volatile long changedNanos;
    private volatile long polledNanos;
    private volatile long askedNanos = System.nanoTime();
    private volatile boolean hears;
    private volatile boolean closed;

    /**
     * Creates an instance that does not listen yet.
     *
     * @param onlyIfDirect whether to listen only on connections without a pooler, for a user who has not asked for
     *     notifications. A pooler may pass a listening session on to the application, whose driver would accumulate the
     *     notifications forever
     */
    NotificationsBetweenRequests(
            Requests requests,
            Connections connections,
            RequestTimeout timeout,
            RecordWatches watches,
            boolean onlyIfDirect) {
        this.requests = requests;
        this.connections = connections;
        this.timeout = timeout;
        this.watches = watches;
        this.onlyIfDirect = onlyIfDirect;
    }

    @Override
    public boolean hears() {
        changedNanos = System.nanoTime();
        if (!begun.getAndSet(true)) {
            pollAfter(0, 0);
        }
        return hears;
    }

    @Override
    public void asked(CompletableFuture<?> request) {
        askedNanos = System.nanoTime();
    }

    private void pollAfter(long nanos, int failures) {
        if (!closed) {
            CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(() -> askForPolls(failures));
        }
    }

    private void askForPolls(int failures) {
        long endNanos = System.nanoTime() + STAY_MAX.toNanos();
        requests.askInBackground(timeout.present(), STAY_MAX, connection -> pollUntil(connection, endNanos))
                .whenComplete((heard, failure) -> polled(failure == null && heard, failure, failures));
    }

    private void polled(boolean heard, @Nullable Throwable failure, int failuresBefore) {
        hears = heard;
        if (heard) {
            pollAfter(nextPollNanos(false) - System.nanoTime(), 0);
            return;
        }
        // Forget which connections listen, so that the next poll runs LISTEN again and triggers all watches. A watch
        // that begins now gets no initial callback.
        listening.clear();
        int failures = failuresBefore + 1;
        if (failures == FAILURES_BEFORE_WARNING && !closed) {
            LOG.warn(
                    Notifications.LOST,
                    failure == null
                            ? "the store has no connection of its own"
                            : LogText.escaped(Causes.unwrap(failure).getMessage()));
        }
        pollAfter(RETRIES.bound(failures).toNanos(), failures);
    }

    /** Polls once, and again while the store is idle. Returns whether the connection listens. */
    private boolean pollUntil(Connection connection, long endNanos) throws SQLException {
        if (!listening.contains(connection)) {
            if (!connections.isOwn(connection) || !suits(connection)) {
                return false;
            }
            listen(connection);
            listening.add(connection);
            hears = true;
            // Trigger all watches, because changes before the LISTEN were not notified.
            watches.changed(record -> true);
        } else if (System.nanoTime() - askedNanos > SILENCE_NANOS_MAX) {
            listen(connection);
        }
        PostgresDriver.Inbox inbox = new PostgresDriver.Inbox(connection);
        long nextNanos;
        do {
            poll(inbox);
            nextNanos = nextPollNanos(true);
        } while (requests.restUntil(nextNanos - endNanos < 0 ? nextNanos : endNanos) && nextNanos - endNanos < 0);
        return true;
    }

    private void poll(PostgresDriver.Inbox inbox) throws SQLException {
        Set<String> records = inbox.await(1);
        polledNanos = System.nanoTime();
        if (!records.isEmpty() && watches.changed(records::contains)) {
            changedNanos = polledNanos;
        }
    }

    private long nextPollNanos(boolean isInterruptible) {
        long quietMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, polledNanos - changedNanos));
        return polledNanos + TimeUnit.MILLISECONDS.toNanos(pauseMillis(quietMillis, isInterruptible));
    }

    static long pauseMillis(long quietMillis, boolean isInterruptible) {
        return !isInterruptible || quietMillis < URGENT_MILLIS
                ? Math.min(PAUSE_MILLIS_MAX, 1 + quietMillis / POLLS_SINCE_CHANGE)
                : IDLE_PAUSE_MILLIS;
    }

    private void listen(Connection connection) throws SQLException {
        Queries.execute(connection, "LISTEN " + Notifications.CHANNEL);
        askedNanos = System.nanoTime();
    }

    /** Returns whether the connection can be used for listening, and disables notifications if it cannot. */
    private boolean suits(Connection connection) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        if (dialect == Dialect.COCKROACHDB && !onlyIfDirect) {
            Notifications.logThatCockroachHasNone();
        }
        if (dialect != Dialect.POSTGRESQL) {
            close();
        } else if (onlyIfDirect && !PostgresDriver.isDirect(connection)) {
            LOG.info("notifications-given-up cause=\"a pooler may pass a session that listens on to other clients\""
                    + " consequence=\"changes are polled\" remedy=\"let the store connect to PostgreSQL directly\"");
            close();
        }
        return !isClosed();
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
    }
}
