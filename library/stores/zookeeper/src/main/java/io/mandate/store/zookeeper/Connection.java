package io.mandate.store.zookeeper;

import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.RequestSlots;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the connection to a ZooKeeper ensemble, and sends requests over it. Requests wait while there is no
 * connection, and are never retried.
 *
 * <p>A {@link ZooKeeper} client reconnects by itself, but first sleeps for up to a second, and stays with a frozen
 * server for two thirds of the session timeout, which is four seconds or more. A leader would lose a short lease
 * meanwhile. The store's records do not depend on the session, so this class creates a new client as soon as the
 * connection is lost, or a request times out with no response of any kind since it was sent.
 *
 * <p>Thread-safe. Responses arrive on a thread of the ZooKeeper client.
 */
final class Connection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /**
     * The name of the threads that create clients. A ZooKeeper client names its own threads after the thread that
     * creates it.
     */
    private static final String THREAD = "mandate-zookeeper";

    /**
     * The session timeout as a multiple of the request timeout. ZooKeeper's client gives each server only a share of
     * the session timeout to connect.
     */
    private static final int SESSION_TIMEOUTS = 3;
    /** After so many lost connections in a row, the whole ensemble is taken to be slow. */
    private static final int LOSSES_WHEN_SLOW = 3;

    /** The pauses before a new connection. */
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(50), Duration.ofMillis(800));

    /** How long a connection must last to count as a success, because a login is refused only after connecting. */
    private static final long SUCCESS_NANOS = 2_000_000_000;

    /**
     * The limit of lease requests in flight, and separately of other requests. A server answers in order, so the limit
     * bounds how long a renewal waits behind other requests.
     */
    private static final int UNDER_WAY_MAX = 32;

    private static final long DIGESTS_PAUSE_NANOS = 1_000_000_000;

    private static final class Request<A> {
        final Function<ZooKeeper, CompletionStage<A>> question;
        final CompletableFuture<A> answer = new CompletableFuture<>();

        /** The link over which the request was sent, or null until it is sent. */
        volatile @Nullable Link sentOver;

        Request(Function<ZooKeeper, CompletionStage<A>> question) {
            this.question = question;
        }

        void sendOver(Link link) {
            if (answer.isDone()) {
                return;
            }
            sentOver = link;
            question.apply(link.client).whenComplete((value, failure) -> {
                link.heardNanos = System.nanoTime();
                if (failure == null) {
                    answer.complete(value);
                } else {
                    answer.completeExceptionally(Causes.unwrap(failure));
                }
            });
        }
    }

    /** One client with its one connection. */
    private final class Link implements Watcher {
        final ZooKeeper client;
        final List<String> logins;
        volatile long heardNanos;
        long connectedNanos;

        Link(List<String> logins) throws IOException {
            this.logins = logins;
            client = new ZooKeeper(options.addresses(), sessionMillis(), this, false, config);
            logins.forEach(login -> client.addAuthInfo("digest", login.getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        public void process(WatchedEvent event) {
            if (event.getState() == KeeperState.SyncConnected) {
                connected(this);
            } else {
                lost(this, event.getState());
            }
        }

        /** Closes the client. This may block until a server answers, or until ZooKeeper's attempt to reach one ends. */
        void close() {
            try {
                client.close(leastMillis);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private final String store;
    private final ZooKeeperOptions options;
    private final ZKClientConfig config;
    private final BiConsumer<ZooKeeper, List<String>> begun;
    private final RequestTimeout timeout;
    /** The configured request timeout, before any extension for a long TTL. */
    private final int leastMillis;
    /** The number of connections that were lost since a response last arrived within {@link #leastMillis}. */
    private final AtomicInteger losses = new AtomicInteger();

    private final RequestSlots slots;
    private final Digests digests;
    private final CountDownLatch closing = new CountDownLatch(1);

    // The fields below are guarded by this. New links are created under the lock, so their events find them here.
    private final Set<Request<?>> waiting = new LinkedHashSet<>();
    private @Nullable Link link;
    private boolean connected;
    private boolean closed;
    private boolean shortenedTimeoutTold;
    private int failures;
    private String problem = "";

    /**
     * Begins to connect.
     *
     * @param store the store's name in messages
     * @param begun is called with each newly connected client and its digest logins
     */
    Connection(
            String store, ZooKeeperOptions options, ZKClientConfig config, BiConsumer<ZooKeeper, List<String>> begun) {
        this.store = store;
        this.options = options;
        this.config = config;
        this.begun = begun;
        this.timeout = new RequestTimeout(options.timeout(), options.timeoutFollowsTtl());
        this.leastMillis = (int) options.timeout().toMillis();
        this.slots = new RequestSlots(store, UNDER_WAY_MAX, timeout);
        this.digests = new Digests(options);
        start(this::open);
        if (digests.mayChange()) {
            start(this::followDigests);
        }
    }

    RequestTimeout timeout() {
        return timeout;
    }

    /**
     * Returns the session timeout. It is normally short, so that the client soon leaves a frozen server. After repeated
     * losses it follows the current request timeout, so that slow servers can answer.
     */
    private int sessionMillis() {
        return SESSION_TIMEOUTS
                * (losses.get() < LOSSES_WHEN_SLOW
                        ? leastMillis
                        : (int) timeout.present().toMillis());
    }

    private static Thread start(Runnable task) {
        Thread thread = new Thread(task, THREAD);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Sends a request, now or when there is a connection. The answer fails after the timeout. */
    <A> CompletableFuture<A> ask(boolean forLease, Function<ZooKeeper, CompletionStage<A>> question) {
        Request<A> request = new Request<>(question);
        long timeoutMillis = timeout.present().toMillis();
        long askedNanos = System.nanoTime();
        request.answer.thenRun(() -> {
            if (System.nanoTime() - askedNanos < timeout.least().toNanos()) {
                losses.set(0);
            }
        });
        slots.send(forLease, request.answer, () -> send(request));
        return request.answer.orTimeout(timeoutMillis, TimeUnit.MILLISECONDS).exceptionally(failure -> {
            throw failure instanceof TimeoutException ? late(request, timeoutMillis) : new CompletionException(failure);
        });
    }

    private void send(Request<?> request) {
        Link present;
        synchronized (this) {
            present = connected ? link : null;
            if (present == null && !closed) {
                waiting.removeIf(earlier -> earlier.answer.isDone());
                waiting.add(request);
                return;
            }
        }
        if (present == null) {
            request.answer.completeExceptionally(closedHere());
        } else {
            request.sendOver(present);
        }
    }

    private StoreException late(Request<?> request, long timeoutMillis) {
        Link over = request.sentOver;
        if (over == null) {
            synchronized (this) {
                waiting.remove(request);
                if (connected) {
                    return new StoreException("a request to " + store + " was not sent within " + timeoutMillis
                            + " ms, because earlier ones had no answer: see whether its servers are overloaded");
                }
                return new StoreException("no server of " + store + " has accepted a connection within "
                        + timeoutMillis + " ms" + problem
                        + ": see whether these are their addresses, whether most of them run, and whether this"
                        + " host has used up their maxClientCnxns");
            }
        }
        if (System.nanoTime() - over.heardNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
            lost(over, KeeperState.Disconnected);
        }
        return new StoreException(store + " has not answered within " + timeoutMillis
                + " ms: see whether most of its servers run, and how long their disks take to write");
    }

    private StoreException closedHere() {
        return new StoreException("the connection to " + store + " was closed here: connect again");
    }

    private void open() {
        try {
            List<String> logins = digests.read();
            synchronized (this) {
                if (!closed) {
                    link = new Link(logins);
                }
            }
        } catch (IOException | StoreException failed) {
            openLater(failed);
        }
    }

    private synchronized void openLater(Exception failed) {
        if (!closed) {
            problem = " (" + failed.getMessage() + ")";
            failures++;
            start(() -> replace(null));
        }
    }

    /** Reconnects when the credentials change, because a connection cannot drop an identity. */
    private void followDigests() {
        try {
            while (!closing.await(DIGESTS_PAUSE_NANOS, TimeUnit.NANOSECONDS)) {
                Link present = link();
                // This read cannot throw. A link exists only if the file was read successfully before, and a later
                // failure returns the last valid lines.
                if (present != null && !present.logins.equals(digests.read())) {
                    lost(present, KeeperState.Disconnected);
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized @Nullable Link link() {
        return link;
    }

    /**
     * Warns once if the session timeout cuts the request timeout short. Servers cap the session timeout, and the client
     * leaves a silent server after two thirds of it.
     */
    private synchronized void tellIfTimeoutIsShortened(ZooKeeper client) {
        long silenceMillisMax = client.getSessionTimeout() * 2L / 3;
        if (silenceMillisMax < leastMillis && !shortenedTimeoutTold) {
            shortenedTimeoutTold = true;
            LOG.warn(
                    "timeout-shortened store=\"{}\" asked-ms={} granted-ms={} remedy=\"choose that timeout, or raise"
                            + " maxSessionTimeout of the servers\"",
                    LogText.escaped(store),
                    leastMillis,
                    silenceMillisMax);
        }
    }

    private void connected(Link opened) {
        List<Request<?>> unsent;
        synchronized (this) {
            if (opened != link) {
                return;
            }
            tellIfTimeoutIsShortened(opened.client);
            opened.connectedNanos = System.nanoTime();
            opened.heardNanos = opened.connectedNanos;
            connected = true;
            problem = "";
            unsent = List.copyOf(waiting);
            waiting.clear();
        }
        // Send the waiting requests first, so that renewals do not wait for thousands of watches to be set again.
        unsent.forEach(request -> request.sendOver(opened));
        begun.accept(opened.client, opened.logins);
    }

    private void lost(Link broken, KeeperState state) {
        synchronized (this) {
            // Ignore the events of an old link, and of a client that is still alive: after a failed login it may
            // continue unauthenticated.
            if (broken != link
                    || (state != KeeperState.Disconnected
                            && broken.client.getState().isAlive())) {
                return;
            }
            if (connected && System.nanoTime() - broken.connectedNanos > SUCCESS_NANOS) {
                failures = 0;
            }
            losses.incrementAndGet();
            link = null;
            connected = false;
            problem = state == KeeperState.AuthFailed ? " (the last one refused the login of this client)" : "";
        }
        start(() -> replace(broken));
    }

    private void replace(@Nullable Link broken) {
        LockSupport.parkNanos(pauseNanos());
        open();
        if (broken != null) {
            broken.close();
        }
    }

    /** Returns a random pause before reconnecting, because a failed server disconnects all its clients at once. */
    private synchronized long pauseNanos() {
        return PAUSES.pauseUpToBound(failures++, ThreadLocalRandom.current()).toNanos();
    }

    @Override
    public void close() {
        closing.countDown();
        Link last;
        List<Request<?>> unsent;
        synchronized (this) {
            closed = true;
            last = link;
            link = null;
            connected = false;
            unsent = List.copyOf(waiting);
            waiting.clear();
        }
        unsent.forEach(request -> request.answer.completeExceptionally(closedHere()));
        if (last == null) {
            return;
        }
        try {
            start(last::close).join(leastMillis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
