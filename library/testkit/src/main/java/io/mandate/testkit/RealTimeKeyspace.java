package io.mandate.testkit;

import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseGrant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The engine of {@link InMemoryStore}: it runs a {@link MemoryKeyspace} on a dedicated thread, and expires leases by
 * the real monotonic clock. The thread exits while it is idle, so nothing needs to be closed.
 */
final class RealTimeKeyspace {
    private static final long IDLE_MILLIS = 200;

    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, task -> {
        Thread made = new Thread(task, "mandate-store-in-memory");
        made.setDaemon(true);
        return made;
    });
    final StoreIdentity identity = new StoreIdentity();
    private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
    /** Confined to the thread. */
    private final MemoryKeyspace keyspace = new MemoryKeyspace(this::changed);

    private final long startNanos = System.nanoTime();

    private long expiryCheckNanos = Long.MAX_VALUE;

    RealTimeKeyspace() {
        thread.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        thread.allowCoreThreadTimeOut(true);
    }

    void plant(PlantedStoreFault fault) {
        execute(() -> keyspace.plant(fault));
    }

    void execute(Runnable task) {
        thread.execute(() -> run(task));
    }

    /**
     * Runs a task, and passes a failure to the thread's uncaught exception handler. The executor would otherwise hide
     * it in a future that nobody reads.
     */
    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error defect) {
            Thread current = Thread.currentThread();
            current.getUncaughtExceptionHandler().uncaughtException(current, defect);
        }
    }

    /**
     * Returns the nanoseconds since this store was created. The clock starts at 0 so that adding a TTL cannot overflow.
     */
    long nowNanos() {
        return System.nanoTime() - startNanos;
    }

    /** Returns the keyspace. Call this only on the store's thread. */
    MemoryKeyspace keys() {
        return keyspace;
    }

    /** Writes a key if it has the expected version. Call this only on the store's thread. */
    CasResult compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        if (expectedVersion == 0 && leaseId != 0) {
            identity.campaigned();
        }
        return keyspace.compareAndSet(
                key, expectedVersion, Origins.withCounterId(key, value, identity::id), leaseId, nowNanos());
    }

    /** Grants a lease, and schedules its expiry. Call this only on the store's thread. */
    LeaseGrant grant(long ttlMillis) {
        LeaseGrant granted = keyspace.grant(ttlMillis, 0, nowNanos());
        scheduleExpiryCheck();
        return granted;
    }

    /** Ends expired leases even without requests, so that watches are notified. */
    private void scheduleExpiryCheck() {
        long nextNanos = keyspace.nextExpiryNanos();
        if (nextNanos < expiryCheckNanos) {
            expiryCheckNanos = nextNanos;
            thread.schedule(
                    () -> {
                        expiryCheckNanos = Long.MAX_VALUE;
                        keyspace.expire(nowNanos());
                        scheduleExpiryCheck();
                    },
                    nextNanos - nowNanos(),
                    TimeUnit.NANOSECONDS);
        }
    }

    void add(Watcher watcher) {
        watchers.add(watcher);
        execute(watcher::call);
    }

    void remove(Watcher watcher) {
        watchers.remove(watcher);
    }

    private void changed(String key) {
        identity.setHasCandidates(keyspace.hasLeasedKeys());
        for (Watcher watcher : watchers) {
            if (key.startsWith(watcher.prefix)) {
                watcher.call();
            }
        }
    }

    static final class Watcher {
        private final String prefix;
        private final Runnable changed;
        private volatile boolean closed;

        Watcher(String prefix, Runnable changed) {
            this.prefix = prefix;
            this.changed = changed;
        }

        private void call() {
            if (!closed) {
                changed.run();
            }
        }

        void close() {
            closed = true;
        }
    }
}
