package io.mandate.bench.elections;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.verify.process.Pause;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Waits for what other processes do. */
final class Await {
    static final long SECONDS_MAX = 90;
    private static final int ATTEMPTS_MAX = 5;

    private Await() {}

    /** On a busy machine, the first connection of a JVM can take longer than a store waits. */
    static LeaseStore store(String address) {
        for (int attempt = 1; ; attempt++) {
            try {
                return Stores.open(address);
            } catch (RuntimeException failed) {
                if (attempt == ATTEMPTS_MAX) {
                    throw failed;
                }
            }
        }
    }

    static <T> T result(CompletableFuture<T> future) {
        return future.copy().orTimeout(SECONDS_MAX, TimeUnit.SECONDS).join();
    }

    /** For a random time, so that polls and renewals have no fixed distance to what is measured. */
    static void between(long millisMin, long millisMax) {
        Pause.of(Duration.ofMillis(ThreadLocalRandom.current().nextLong(millisMin, millisMax)));
    }
}
