package io.mandate.server.loop;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * One thread that runs several workers, one after another: each when it was woken, or when its idle time has passed. A
 * run delays all other workers, so it must be short and must not block. Thread-safe.
 */
public final class SharedEventLoop implements WorkerLoop, Watched, AutoCloseable {
    /**
     * Timer coalescing: when a worker is due, those due within this time run too. An early run is harmless, and the
     * timers of many workers wake the thread once.
     */
    static final long COALESCE_NANOS = 20_000_000;

    /** The longest sleep; a worker that is idle for longer runs at least this often. */
    private static final long SLEEP_NANOS_MAX = 60_000_000_000L;

    private final class Registered implements Registration {
        private final Worker worker;
        private volatile boolean woken = true;
        private volatile boolean deregistered;

        /** Accessed by the loop's thread only. */
        private long dueNanos = System.nanoTime();

        private Registered(Worker worker) {
            this.worker = worker;
        }

        @Override
        public void wake() {
            woken = true;
            if (parked) {
                LockSupport.unpark(thread);
            }
        }

        @Override
        public void deregister() {
            deregistered = true;
            wake();
        }

        private void run() {
            woken = false;
            if (deregistered) {
                end();
                return;
            }
            try {
                worker.run();
                dueNanos = System.nanoTime() + Math.min(SLEEP_NANOS_MAX, worker.idleNanos());
            } catch (RuntimeException | Error bug) {
                worker.failed(bug);
                end();
            }
        }

        private void end() {
            registrations.remove(this);
            worker.ended();
        }
    }

    private final Thread thread;
    private final List<Registered> registrations = new CopyOnWriteArrayList<>();
    private volatile boolean parked;
    private volatile boolean stopped;

    /** The rounds through all workers so far, and when the next one is due. */
    private final AtomicLong rounds = new AtomicLong();

    private volatile long nextRoundNanos;

    private SharedEventLoop(String name) {
        this.thread = new Thread(this::run, name);
        thread.setDaemon(true);
    }

    /** Starts a loop on a new daemon thread with the given name. */
    public static SharedEventLoop start(String name) {
        SharedEventLoop loop = new SharedEventLoop(name);
        loop.thread.start();
        return loop;
    }

    @Override
    public Registration register(Worker worker) {
        Registered registration = new Registered(worker);
        registrations.add(registration);
        LockSupport.unpark(thread);
        return registration;
    }

    private void run() {
        while (!stopped) {
            long nowNanos = System.nanoTime();
            long coalesceNanos = untilNextDueNanos(nowNanos) <= 0 ? COALESCE_NANOS : 0;
            for (Registered registration : registrations) {
                if (registration.woken || (coalesceNanos > 0 && registration.dueNanos - nowNanos <= coalesceNanos)) {
                    registration.run();
                }
            }
            sleep();
        }
        registrations.forEach(Registered::end);
    }

    /** The time until the next worker is due; negative if one is overdue. */
    private long untilNextDueNanos(long nowNanos) {
        long earliest = SLEEP_NANOS_MAX;
        for (Registered registration : registrations) {
            earliest = Math.min(earliest, registration.dueNanos - nowNanos);
        }
        return earliest;
    }

    private void sleep() {
        long nowNanos = System.nanoTime();
        long nanos = untilNextDueNanos(nowNanos);
        nextRoundNanos = nowNanos + nanos;
        rounds.incrementAndGet();
        parked = true;
        if (nanos > 0 && !stopped && !isWoken()) {
            LockSupport.parkNanos(this, nanos);
        }
        parked = false;
    }

    private boolean isWoken() {
        return registrations.stream().anyMatch(registration -> registration.woken);
    }

    @Override
    public long task() {
        boolean due = !parked || isWoken() || System.nanoTime() - nextRoundNanos >= 0;
        return due && !stopped ? rounds.get() : IDLE;
    }

    @Override
    public Thread thread() {
        return thread;
    }

    /** Ends all workers and the thread. */
    @Override
    public void close() {
        stopped = true;
        LockSupport.unpark(thread);
    }
}
