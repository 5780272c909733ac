package io.mandate.bench.harness;

import java.util.List;
import java.util.Optional;

/** Prepares a measurement by a fixed number of operations, all of which must succeed. */
public final class Preparation {
    private static final long SECONDS_MAX = 300;

    private Preparation() {}

    /** Runs one operation of each client. */
    public static void each(List<LoadClient> clients) {
        inAll(clients, clients.size());
    }

    /**
     * Runs a number of operations, spread over the clients.
     *
     * @throws IllegalStateException if one fails, or if they take too long
     */
    public static void inAll(List<LoadClient> clients, long operations) {
        ClosedLoop loop = new ClosedLoop(clients, operations);
        loop.start();
        try {
            Optional<String> failure = loop.awaitEnd(SECONDS_MAX);
            if (failure.isPresent()) {
                throw new IllegalStateException("preparation: " + failure.get());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during preparation", e);
        }
    }
}
