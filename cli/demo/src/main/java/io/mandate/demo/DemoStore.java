package io.mandate.demo;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Stores;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Connections to the demo's store, whose nodes may be too busy to answer in time. */
final class DemoStore {
    private static final long PAUSE_MILLIS = 100;

    private DemoStore() {}

    /** Connects if the store answers in time, or need not answer yet. */
    static Optional<LeaseStore> tried(String address) {
        try {
            return Optional.of(open(address));
        } catch (StoreException tooBusy) {
            return Optional.empty();
        }
    }

    /**
     * Connects, for a process that the demo ends itself.
     *
     * @throws StoreException if the store does not answer within the limit of the whole demo
     */
    static LeaseStore connect(String address) throws InterruptedException {
        long endNanos = System.nanoTime() + Waiting.LIMIT.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            Optional<LeaseStore> store = tried(address);
            if (store.isPresent()) {
                return store.get();
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
        return open(address);
    }

    private static LeaseStore open(String address) {
        return Stores.open(address, Demo.TIMEOUT, DemoStore.class.getClassLoader());
    }
}
