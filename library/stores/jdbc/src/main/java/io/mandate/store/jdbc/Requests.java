package io.mandate.store.jdbc;

import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the store's blocking JDBC requests on worker threads, each with a timeout. Thread-safe.
 *
 * <p>A worker takes a connection, runs the most urgent waiting request, and returns the connection. Lease requests have
 * priority, and one connection is reserved for them. If the store opens its own connections, requests normally share a
 * single one; more workers start only under load or behind a slow request.
 *
 * <p>A request fails at its timeout even if its worker is blocked, and is not sent afterwards. The database cancels an
 * overdue statement, and the connection is aborted soon after, because the server may have vanished without a TCP
 * reset. Any driver call can hang, so {@link Workers} lets a new worker replace an overdue one.
 */
final class Requests {
    private static final Logger LOG = LoggerFactory.getLogger(Requests.class);

    /**
     * The limit of connections in use. A request takes at most a few round trips, so these suffice for thousands of
     * requests per second.
     */
    private static final int CONNECTIONS_MAX = 4;

    private static final int CONNECTIONS_FOR_KEYS_MAX = CONNECTIONS_MAX - 1;
    private static final int WAITING_MAX = 1_000;
    private static final int LEASES_WAITING_MAX = 10_000;

    /**
     * The delay from a request's timeout until its connection is aborted. It lets the database cancel the statement
     * first: a statement's timeout starts later than the request's, and is rounded up to whole seconds.
     */
    static final long ABORT_MILLIS = 1_500;
    /**
     * The approximate number of statements with which the first request checks the database. If the request timeout has
     * grown with the TTL, each statement may be slow, so the abort is delayed by this number times the growth of the
     * timeout. Otherwise the checks could be aborted every time, and every later request would begin them anew.
     */
    private static final int STATEMENTS_MAX = 10;

    /** While requests wait, workers are checked for being overdue this many times in each request timeout. */
    private static final int CHECKS_PER_TIMEOUT = 4;
    /**
     * A waiting request gets another worker once the current one has been busy for this long, which is about the time
     * of a login.
     */
    private static final long SLOW_MILLIS = 50;
    /** This many concurrent requests count as load. Two overlap occasionally even in an idle store. */
    private static final int LOAD_REQUESTS = 3;
    /** How long requests may use several connections after load or a slow request. */
    private static final long PARALLEL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The JDBC calls of one request. */
    interface Request<A> {
        /** Runs the request on a connection that is in auto-commit mode. */
        A run(Connection connection) throws SQLException;
    }

    private final Connections connections;
    private final String store;
    private final long timeoutMillis;
    private final long timeoutNanos;
    private final Transactions transactions = new Transactions();
    private final ExecutorService threads;

    // This field and the next seven are guarded by this object's lock, which is never held while code of the driver or
    // of a caller runs.
    private final Workers workers;
    private final Set<Asked<?>> leases = new LinkedHashSet<>();
    private final Set<Asked<?>> others = new LinkedHashSet<>();
    private final Set<Asked<?>> unanswered = new LinkedHashSet<>();
    private @Nullable Asked<?> background;
    private long parallelUntilNanos = System.nanoTime();
    private boolean checkScheduled;
    private boolean closed;

    /**
     * The timeout for validating an idle connection. It is one second, unless the request timeout has grown with the
     * TTL; then it follows the timeout of the latest request, because the database may be slow.
     */
    private volatile int testSeconds = 1;

    /**
     * Creates an instance without connecting.
     *
     * @param store the store's name in messages
     * @param timeoutMillis the shortest request timeout, after which a login is overdue
     */
    Requests(Connections connections, String store, long timeoutMillis) {
        this.connections = connections;
        this.store = store;
        this.timeoutMillis = timeoutMillis;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.workers = new Workers(CONNECTIONS_MAX, timeoutNanos);
        AtomicLong created = new AtomicLong();
        this.threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                DriverConnections.IDLE_NANOS_MAX,
                TimeUnit.NANOSECONDS,
                new SynchronousQueue<>(),
                task -> Daemons.of(task, "mandate-jdbc-" + created.incrementAndGet()));
    }

    <A> CompletableFuture<A> ask(Duration limit, Request<A> request) {
        return enqueue(new Asked<>(request, others, limit, Duration.ZERO), WAITING_MAX);
    }

    /** Like {@link #ask}, for a lease request, which runs before all requests that are not for leases. */
    <A> CompletableFuture<A> askForLease(Duration limit, Request<A> request) {
        return enqueue(new Asked<>(request, leases, limit, Duration.ZERO), LEASES_WAITING_MAX);
    }

    /**
     * Runs a background task like {@link #ask}. There is only one such task at a time. It does not justify a second
     * connection, and its success does not show that the server answers, because it may send nothing.
     *
     * @param rest how long it may {@linkplain #restUntil rest}, which is added to its limit
     */
    synchronized <A> CompletableFuture<A> askInBackground(Duration limit, Duration rest, Request<A> request) {
        Asked<A> asked = new Asked<>(request, others, limit, rest);
        background = asked;
        return enqueue(asked, WAITING_MAX);
    }

    /**
     * Lets the background task pause on its connection while the store is idle. Returns false as soon as there is other
     * work, and the task must then return at once.
     */
    synchronized boolean restUntil(long endNanos) {
        Workers.Worker worker = workers.sole();
        if (worker == null) {
            return false;
        }
        worker.rest();
        boolean rested = staysIdleUntil(endNanos);
        worker.resume(rested ? Workers.Task.KEYS : Workers.Task.GIVE_BACK, System.nanoTime());
        return rested;
    }

    private synchronized boolean staysIdleUntil(long endNanos) {
        try {
            while (!closed && leases.isEmpty() && others.isEmpty() && workers.sole() != null) {
                long leftNanos = endNanos - System.nanoTime();
                if (leftNanos <= 0) {
                    return true;
                }
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private synchronized <A> CompletableFuture<A> enqueue(Asked<A> asked, int waitingMax) {
        if (closed) {
            return CompletableFuture.failedFuture(closed());
        }
        if (asked.queue.size() >= waitingMax) {
            return CompletableFuture.failedFuture(new StoreException(waitingMax + " requests to " + store
                    + " wait for a connection: ask for less at a time, or see why it is slow"));
        }
        testSeconds = asked.limitMillis > timeoutMillis ? Math.max(1, (int) (asked.limitMillis / 1_000)) : 1;
        asked.queue.add(asked);
        unanswered.add(asked);
        notifyAll();
        startWorkers();
        return asked.answer
                .orTimeout(asked.deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                .handle((value, failure) -> {
                    forget(asked);
                    if (failure == null) {
                        return value;
                    }
                    throw new CompletionException(failure instanceof TimeoutException ? asked.overdue() : failure);
                });
    }

    private synchronized void forget(Asked<?> asked) {
        asked.queue.remove(asked);
        unanswered.remove(asked);
    }

    private synchronized void startWorkers() {
        newWorkers(false).forEach(this::start);
    }

    private void start(Workers.Worker worker) {
        threads.execute(() -> {
            Workers.Worker next = worker;
            while (next != null) {
                next = work(next);
            }
        });
    }

    /**
     * Registers the workers that the waiting requests need, and returns them for the caller to start.
     *
     * @param connectionIsFree whether a connection has just been returned, so that no request should wait for a login
     *     that is in progress
     */
    private List<Workers.Worker> newWorkers(boolean connectionIsFree) {
        List<Workers.Worker> added = new ArrayList<>();
        if (closed) {
            return added;
        }
        long now = System.nanoTime();
        int servable = leases.size() + Math.min(others.size(), roomForKeys(now));
        int missing = servable - workers.count(Workers.Task.CONNECT, now) - workers.count(Workers.Task.REST, now);
        int waiting = leases.size() + others.size() - (others.contains(background) ? 1 : 0);
        boolean borrowed = connections.isBorrowed();
        if (connectionIsFree && servable > 0) {
            missing = Math.max(1, missing);
        }
        if (!borrowed && oneWorkerSuffices(waiting, now)) {
            missing = Math.min(missing, 1 - (connectionIsFree ? running(now) : workers.active(now)));
        }
        for (int i = missing; i > 0 && workers.mayStart(now); i--) {
            added.add(workers.start(now));
        }
        if (!checkScheduled && waiting > 0) {
            checkScheduled = true;
            long pauseMillis = timeoutMillis / CHECKS_PER_TIMEOUT;
            after(borrowed ? pauseMillis : Math.min(pauseMillis, SLOW_MILLIS / 2), this::checkAgain);
        }
        return added;
    }

    private int running(long now) {
        return workers.count(Workers.Task.LEASES, now) + workers.count(Workers.Task.KEYS, now);
    }

    /**
     * Whether one worker is enough for the current load. It is never enough while a lease request waits behind a slow
     * request, even if connections are scarce.
     */
    private boolean oneWorkerSuffices(int waiting, long now) {
        boolean slow = waiting > 0 && workers.hasSlowOne(TimeUnit.MILLISECONDS.toNanos(SLOW_MILLIS), now);
        if (slow || waiting + running(now) >= LOAD_REQUESTS) {
            parallelUntilNanos = now + PARALLEL_NANOS;
        }
        return connections.areScarce() ? !slow || leases.isEmpty() : parallelUntilNanos - now <= 0;
    }

    private synchronized void checkAgain() {
        checkScheduled = false;
        startWorkers();
    }

    private static void after(long millis, Runnable brief) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(brief);
    }

    private int roomForKeys(long now) {
        return CONNECTIONS_FOR_KEYS_MAX - workers.count(Workers.Task.KEYS, now);
    }

    /** Runs a worker, and returns the next worker that this thread should run, or null if none is needed. */
    private Workers.@Nullable Worker work(Workers.Worker worker) {
        boolean givenBack = false;
        try {
            givenBack = serve(worker);
        } catch (Error defect) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, defect);
        }
        return end(worker, givenBack);
    }

    /**
     * Takes a connection, and runs the most urgent waiting request on it. Returns true if the connection was given back
     * for reuse, and false if it was discarded or could not be obtained.
     */
    private boolean serve(Workers.Worker worker) {
        try {
            Connection connection = connect(worker);
            if (connection == null) {
                return false;
            }
            Asked<?> asked = next(worker);
            if (asked == null || asked.runOn(connection)) {
                connections.giveBack(connection);
                return true;
            }
            connections.discard(connection);
        } catch (SQLException | RuntimeException notClosed) {
            LOG.debug(
                    "connection-not-closed store=\"{}\" cause=\"{}\"",
                    LogText.escaped(store),
                    LogText.escaped(notClosed.getMessage()));
        }
        return false;
    }

    private @Nullable Connection connect(Workers.Worker worker) {
        try {
            return connections.take(testSeconds);
        } catch (Throwable failure) {
            Asked<?> refused = refusedWith(worker);
            if (refused != null) {
                refused.fail(failure);
            }
            return null;
        }
    }

    /**
     * Picks the waiting request that fails because a worker got no connection. It picks a lease request only if no
     * other request waits. Returns null if none waits, or if the worker's connection attempt was already overdue.
     */
    private synchronized @Nullable Asked<?> refusedWith(Workers.Worker worker) {
        long now = System.nanoTime();
        if (worker.isOverdue(now)) {
            return null;
        }
        Asked<?> other = poll(others, now);
        return other == null ? poll(leases, now) : other;
    }

    private synchronized @Nullable Asked<?> next(Workers.Worker worker) {
        long now = System.nanoTime();
        Asked<?> asked = poll(leases, now);
        if (asked != null) {
            worker.begin(Workers.Task.LEASES, asked.deadlineNanos);
            return asked;
        }
        asked = roomForKeys(now) > 0 ? poll(others, now) : null;
        if (asked != null) {
            // Count the worker as overdue only at the time of the abort. Replacing it sooner would add connections to a
            // database that is already slow.
            worker.begin(Workers.Task.KEYS, asked.deadlineNanos + TimeUnit.MILLISECONDS.toNanos(ABORT_MILLIS));
        } else {
            worker.begin(Workers.Task.GIVE_BACK, now + timeoutNanos);
            startWorkers();
        }
        return asked;
    }

    private static @Nullable Asked<?> poll(Set<Asked<?>> queue, long now) {
        while (!queue.isEmpty()) {
            Asked<?> first = queue.iterator().next();
            queue.remove(first);
            if (first.deadlineNanos - now > 0 && !first.answer.isDone()) {
                return first;
            }
        }
        return null;
    }

    private synchronized void noteAnswer(Asked<?> asked) {
        if (!asked.equals(background)) {
            workers.answered();
        }
    }

    private synchronized Workers.@Nullable Worker end(Workers.Worker worker, boolean givenBack) {
        workers.end(worker);
        List<Workers.Worker> added = newWorkers(givenBack);
        added.stream().skip(1).forEach(this::start);
        if (closed && workers.isEmpty()) {
            threads.shutdown();
        }
        return added.isEmpty() ? null : added.getFirst();
    }

    private StoreException closed() {
        return new StoreException("the connection to " + store + " has been closed here: open another one");
    }

    /**
     * Fails all open requests. Threads end when their calls to the pool and the database return. They are never
     * interrupted, because H2 would then lose access to its file.
     */
    void close() {
        List<Asked<?>> failing;
        synchronized (this) {
            closed = true;
            notifyAll();
            failing = new ArrayList<>(unanswered);
            if (workers.isEmpty()) {
                threads.shutdown();
            }
        }
        for (Asked<?> asked : failing) {
            asked.answer.completeExceptionally(closed());
            asked.abortAfter(ABORT_MILLIS);
        }
    }

    private final class Asked<A> {
        private final Request<A> request;
        private final Set<Asked<?>> queue;
        private final long limitMillis;
        private final long deadlineNanos;
        private final CompletableFuture<A> answer = new CompletableFuture<>();
        private volatile boolean sent;
        private volatile @Nullable Connection used;
        /**
         * Whether the connection was aborted. It is guarded by this request's own lock, which only the worker and the
         * aborting thread take, because an abort can hang.
         */
        private boolean aborted;

        Asked(Request<A> request, Set<Asked<?>> queue, Duration limit, Duration rest) {
            this.limitMillis = limit.toMillis();
            this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis) + rest.toNanos();
            this.request = request;
            this.queue = queue;
        }

        /** Runs the request and completes its future. Returns whether the connection may be used again. */
        boolean runOn(Connection connection) {
            used = connection;
            sent = true;
            boolean sound = true;
            try {
                A value = transactions.run(connection, request);
                noteAnswer(this);
                // Ignore a success after the deadline, because a commit that is cancelled while it waits for a replica
                // also reports success.
                if (deadlineNanos - System.nanoTime() > 0) {
                    answer.complete(value);
                }
            } catch (Throwable failure) {
                sound = SqlFailures.leavesConnectionSound(failure)
                        && !(connections.isOwn(connection) && SqlFailures.mayBeOfSession(failure));
                if (deadlineNanos - System.nanoTime() > 0) {
                    fail(failure);
                }
            }
            synchronized (this) {
                used = null;
                return sound && !aborted;
            }
        }

        void fail(Throwable failure) {
            answer.completeExceptionally(
                    failure instanceof StoreException
                            ? failure
                            : new StoreException(store + " cannot be used: " + withoutPassword(failure), failure));
        }

        /**
         * A server quotes the name of a user or a database, which a mistyped address has run together with the
         * password.
         */
        private static String withoutPassword(Throwable failure) {
            return String.valueOf(failure.getMessage()).replaceAll("(?i)(password|pwd)=\\S+", "$1=…");
        }

        StoreException overdue() {
            if (!sent) {
                return new StoreException("there was no connection to " + store + " for " + limitMillis
                        + " ms: see whether the pool has one left, and whether the database can be reached"
                        + remedyForStuckWorkers());
            }
            abortAfter(ABORT_MILLIS + STATEMENTS_MAX * (limitMillis - timeoutMillis));
            return new StoreException(store + " has not answered within " + limitMillis
                    + " ms: see whether the database is overloaded, or another session has locked its rows");
        }

        void abortAfter(long millis) {
            if (used == null) {
                return;
            }
            after(millis, () -> {
                synchronized (Requests.this) {
                    if (used != null) {
                        threads.execute(this::abort);
                    }
                }
            });
        }

        /** Aborts the connection, unless it has been returned and may be in use by others. */
        private synchronized void abort() {
            Connection connection = used;
            if (connection != null) {
                aborted = true;
                try {
                    connection.abort(Runnable::run);
                } catch (SQLFeatureNotSupportedException asOnSpanner) {
                    // Spanner's driver cannot abort, but ends a statement at its timeout by itself.
                } catch (SQLException | RuntimeException notAborted) {
                    LOG.warn(
                            "connection-not-aborted store=\"{}\" cause=\"{}\"",
                            LogText.escaped(store),
                            LogText.escaped(notAborted.getMessage()));
                }
            }
        }
    }

    private synchronized String remedyForStuckWorkers() {
        return workers.isFull()
                ? "; " + Workers.THREADS_MAX + " threads hang in the driver, and no more are started: give the data"
                        + " source a login timeout and a socket timeout"
                : "";
    }
}
