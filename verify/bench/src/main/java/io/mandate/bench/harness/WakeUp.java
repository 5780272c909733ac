package io.mandate.bench.harness;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Measures how long this machine takes to wake a thread. Virtual machines differ much in that. */
public final class WakeUp {
    private static final int SAMPLES = 2_000;

    /** Lets the other thread park, and its core fall idle. */
    private static final long REST_NANOS = 200_000;

    private static final double NANOS_PER_MICRO = 1e3;

    private WakeUp() {}

    /** The median time from releasing a parked thread until it runs. Takes under a second. */
    public static double medianMicros() throws InterruptedException {
        Semaphore released = new Semaphore(0);
        Semaphore awake = new Semaphore(0);
        AtomicLong awakeNanos = new AtomicLong();
        Thread sleeper = new Thread(
                () -> {
                    for (int i = 0; i < SAMPLES; i++) {
                        released.acquireUninterruptibly();
                        awakeNanos.set(System.nanoTime());
                        awake.release();
                    }
                },
                "wake-up");
        sleeper.setDaemon(true);
        sleeper.start();
        long[] delays = new long[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            LockSupport.parkNanos(REST_NANOS);
            long releasedNanos = System.nanoTime();
            released.release();
            awake.acquire();
            delays[i] = awakeNanos.get() - releasedNanos;
        }
        return new Percentiles(delays).at(50) / NANOS_PER_MICRO;
    }
}
