package io.mandate.bench.harness;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Keeps one operation of each client in flight, and measures those that end within a window. A client stops after a
 * failure: a single one makes the measurement void. {@link #start()}, {@link #measure} and {@link #stop()} must be
 * called by one thread.
 */
public final class ClosedLoop {
    /** Longer than the request timeout of any server (etcd: 7 s). */
    private static final long DRAIN_SECONDS_MAX = 15;

    /** Longer latencies are recorded as this one. */
    private static final long LATENCY_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    private static final int SIGNIFICANT_DIGITS = 3;

    private final List<? extends LoadClient> clients;
    private final AtomicLong budget;
    private final CountDownLatch running;
    private final CountDownLatch unanswered;
    private final AtomicReference<String> firstFailure = new AtomicReference<>();
    private final LongAdder failures = new LongAdder();
    private volatile Histogram latencies = newHistogram();
    private volatile boolean stopping;

    public ClosedLoop(List<? extends LoadClient> clients) {
        this(clients, Long.MAX_VALUE);
    }

    /** @param operationsMax the loop ends after this many */
    public ClosedLoop(List<? extends LoadClient> clients, long operationsMax) {
        this.clients = List.copyOf(clients);
        this.budget = new AtomicLong(operationsMax);
        this.running = new CountDownLatch(clients.size());
        this.unanswered = new CountDownLatch(clients.size());
    }

    /**
     * Warms up, measures one window, stops. The warm-up begins when the first operations have ended: on a cold JVM they
     * can take longer than a short window.
     */
    public static LoopResult run(List<? extends LoadClient> clients, Settings settings, CpuMeter cpu)
            throws InterruptedException {
        return run(clients, settings.warmupMillis(), settings.windowMillis(), cpu);
    }

    public static LoopResult run(List<? extends LoadClient> clients, long warmupMillis, long windowMillis, CpuMeter cpu)
            throws InterruptedException {
        ClosedLoop loop = new ClosedLoop(clients);
        loop.start();
        if (!loop.unanswered.await(DRAIN_SECONDS_MAX, TimeUnit.SECONDS)) {
            loop.fail("the first operations are unanswered after " + DRAIN_SECONDS_MAX + " s");
        }
        TimeUnit.MILLISECONDS.sleep(warmupMillis);
        LoopResult measured = loop.measure(windowMillis, cpu);
        Optional<String> failure = loop.stop();
        return failure.isPresent() ? measured.withFailure(failure.get()) : measured;
    }

    public void start() {
        clients.forEach(client -> new RunningClient(client).next());
    }

    /** Measures the operations that end within this time from now. */
    LoopResult measure(long windowMillis, CpuMeter cpu) throws InterruptedException {
        Histogram window = newHistogram();
        CpuMeter.Reading cpuBefore = cpu.read();
        long startNanos = System.nanoTime();
        latencies = window;
        TimeUnit.MILLISECONDS.sleep(windowMillis);
        latencies = newHistogram();
        long elapsedNanos = System.nanoTime() - startNanos;
        return LoopResult.of(window, elapsedNanos, cpu.read().minus(cpuBefore), failure());
    }

    /** Waits for the operations in flight. Returns the first failure since the start, if any. */
    public Optional<String> stop() throws InterruptedException {
        stopping = true;
        return awaitEnd(DRAIN_SECONDS_MAX);
    }

    /** Waits until all operations have ended. Returns the first failure since the start, if any. */
    Optional<String> awaitEnd(long secondsMax) throws InterruptedException {
        if (!running.await(secondsMax, TimeUnit.SECONDS)) {
            stopping = true;
            return Optional.of(running.getCount() + " operations unanswered after " + secondsMax + " s");
        }
        return failure();
    }

    private void fail(String reason) {
        failures.increment();
        firstFailure.compareAndSet(null, reason);
    }

    private Optional<String> failure() {
        String first = firstFailure.get();
        return first == null ? Optional.empty() : Optional.of(failures.sum() + " failures, first: " + first);
    }

    private static Histogram newHistogram() {
        return new ConcurrentHistogram(LATENCY_NANOS_MAX, SIGNIFICANT_DIGITS);
    }

    /** The operations of one client, one after the other. */
    private final class RunningClient implements LoadClient.Callback {
        private final LoadClient client;
        private long sentNanos;

        RunningClient(LoadClient client) {
            this.client = client;
        }

        void next() {
            if (stopping || budget.getAndDecrement() <= 0) {
                running.countDown();
                return;
            }
            sentNanos = System.nanoTime();
            client.issue(this);
        }

        @Override
        public void succeeded() {
            latencies.recordValue(Math.min(System.nanoTime() - sentNanos, LATENCY_NANOS_MAX));
            unanswered.countDown();
            next();
        }

        @Override
        public void failed(String reason) {
            fail(reason);
            unanswered.countDown();
            running.countDown();
        }
    }
}
