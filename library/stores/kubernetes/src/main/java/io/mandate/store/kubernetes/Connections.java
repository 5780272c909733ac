package io.mandate.store.kubernetes;

import java.net.http.HttpClient;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current {@link HttpClient} for the API server, and replaces it when the certificates or the proxy change,
 * or when a request times out on a client that has received a response before. Thread-safe.
 *
 * <p>A connection to a powered-off machine, or one that a firewall has dropped, appears healthy for a quarter of an
 * hour. Java's client would waste one request on each such pooled connection, and replacing the client discards them
 * all at once.
 */
final class Connections implements AutoCloseable {
    private final Function<Access, HttpClient> open;
    private final Set<CompletableFuture<?>> streams = Collections.newSetFromMap(new IdentityHashMap<>());
    private @Nullable HttpClient present;
    private @Nullable Access opened;
    private boolean hasAnswered;
    private boolean closed;

    Connections(Function<Access, HttpClient> open) {
        this.open = open;
    }

    /**
     * Returns the client for these settings. Changed certificates or another proxy replace the client, because a
     * connection keeps the certificate with which it was opened.
     */
    synchronized HttpClient present(Access access) {
        if (closed) {
            throw new IllegalStateException("the connections have been closed");
        }
        HttpClient client = present;
        if (client == null
                || opened == null
                || opened.tls() != access.tls()
                || !Objects.equals(opened.proxy(), access.proxy())) {
            client = open.apply(access);
            present = client;
            opened = access;
            hasAnswered = false;
        }
        return client;
    }

    /** Registers a long-running response, so that it can be cancelled when its connection may be dead. */
    synchronized void add(CompletableFuture<?> stream) {
        streams.removeIf(CompletableFuture::isDone);
        streams.add(stream);
    }

    synchronized void answered(HttpClient used) {
        hasAnswered |= used == present;
    }

    void unanswered(HttpClient used) {
        leave(used).forEach(stream -> stream.cancel(true));
    }

    private synchronized List<CompletableFuture<?>> leave(HttpClient used) {
        // Keep a client that has never had a response. It has no stale connections, so the server is down and another
        // client would not help.
        if (used != present || !hasAnswered) {
            return List.of();
        }
        present = null;
        return List.copyOf(streams);
    }

    /** Shuts the client down, which fails its requests. */
    @Override
    public synchronized void close() {
        if (present != null) {
            present.shutdownNow();
        }
        present = null;
        closed = true;
    }
}
