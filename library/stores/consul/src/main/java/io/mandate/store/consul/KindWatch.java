package io.mandate.store.consul;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Watches all records of one kind (the part of their name before the slash) with a single Consul blocking query. The
 * response does not say which record has changed, so all callbacks are called. Callbacks run without a lock held.
 * Thread-safe.
 */
final class KindWatch {
    private static final int BAD_REQUEST = 400;
    private static final long WAIT_SECONDS = 30;

    /**
     * The timeout of a blocking query. It allows for the jitter of up to a sixteenth of the wait time, which Consul
     * adds so that clients do not all return at once.
     */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(WAIT_SECONDS + WAIT_SECONDS / 16 + 2);

    /** The pause between two queries. Changes during this pause are reported together. */
    private static final long PAUSE_MILLIS = 25;

    private static final long PAUSE_MILLIS_AFTER_FAILURE = 1_000;

    private final ConsulClient client;
    private final RecordsPlace place;
    private final String path;
    private final List<Runnable> callbacks = new ArrayList<>();
    private boolean running;

    /**
     * Whether the server has rejected the namespace or partition in this query, which is then sent without them. Only
     * Consul Enterprise has these features; other editions ignore them in transactions, but reject them here.
     */
    private volatile boolean refusesScope;

    /**
     * Creates the watch without starting it.
     *
     * @param prefix the common prefix of the keys, without the slash before the record's number
     */
    KindWatch(ConsulClient client, RecordsPlace place, String prefix) {
        this.client = client;
        this.place = place;
        // The separator keeps Consul from listing every key in the response.
        this.path = "/v1/kv/" + prefix + "?keys&separator=/&wait=" + WAIT_SECONDS + "s&index=";
    }

    /** Adds a callback. It is called immediately, whenever a record may have changed, and after a query has failed. */
    Watch add(Runnable changed) {
        synchronized (this) {
            callbacks.add(changed);
            if (!running) {
                running = true;
                client.start(this::run);
            }
        }
        changed.run();
        return () -> remove(changed);
    }

    private synchronized void remove(Runnable changed) {
        callbacks.remove(changed);
    }

    private synchronized List<Runnable> callbacks() {
        return List.copyOf(callbacks);
    }

    private synchronized boolean isWatched() {
        running = !callbacks.isEmpty() && !client.isClosed();
        return running;
    }

    private void run() {
        long index = 0;
        try {
            while (isWatched()) {
                long next = awaitChange(index);
                if (next != index) {
                    callbacks().forEach(Runnable::run);
                }
                // Start over if the index has decreased, because it then belongs to other data, such as a restored
                // snapshot.
                index = next < index ? 0 : next;
                TimeUnit.MILLISECONDS.sleep(next == 0 ? PAUSE_MILLIS_AFTER_FAILURE : PAUSE_MILLIS);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Sends a blocking query, which waits for a change after the given index or until its wait time ends. Returns the
     * index of the last change, or 0 after a failure.
     */
    private long awaitChange(long index) throws InterruptedException {
        try {
            String scope = refusesScope ? "" : place.scope().get().parameters();
            HttpResponse<String> answer = client.askNow("GET", path + index + scope, "", ANSWER_NANOS_MAX);
            if (answer.statusCode() == BAD_REQUEST && answer.body().contains("Enterprise feature")) {
                refusesScope = true;
            }
            // Consul also sends the index with status 404, which means that there is no key yet.
            return answer.headers().firstValueAsLong("X-Consul-Index").orElse(0);
        } catch (StoreException | ExecutionException failed) {
            return 0;
        }
    }
}
