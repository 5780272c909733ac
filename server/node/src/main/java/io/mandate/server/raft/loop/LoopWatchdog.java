package io.mandate.server.raft.loop;

import io.mandate.server.loop.Stall;
import io.mandate.server.loop.StallTimer;
import io.mandate.server.loop.Stalls;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Detects that the node's event loop is stuck; the loop itself watches the other threads. If the loop hangs in a write
 * of the log, the watchdog has another thread take it over (see {@link RelievedEventLoop}). Any other hang is only
 * reported: the loop then sends no heartbeats, so the other members elect a new leader. Thread-safe.
 */
public final class LoopWatchdog implements AutoCloseable {
    private static final Stall STALL = new Stall("node-loop", true);

    /**
     * The longest polling interval. It equals the default heartbeat interval, so polls add little load to an idle node.
     */
    private static final long INTERVAL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int POLLS_PER_TIMEOUT = 4;

    /** A stand-in takes over the loop if a blocking call has lasted for a fifth of the polling interval. */
    private static final int INTERVAL_PARTS = 5;

    private final RelievedEventLoop loop;
    private final Stalls stalls;
    private final long timeoutNanos;
    private final long intervalNanos;
    private final StallTimer timer;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("watchdog", true));

    public LoopWatchdog(RelievedEventLoop loop, Stalls stalls, long electionTimeoutMillis) {
        this.loop = loop;
        this.stalls = stalls;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis);
        this.intervalNanos = Math.min(INTERVAL_NANOS_MAX, timeoutNanos / POLLS_PER_TIMEOUT);
        this.timer = new StallTimer(loop, intervalNanos);
    }

    public void start() {
        thread.scheduleWithFixedDelay(this::poll, intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
    }

    private void poll() {
        loop.relieve(intervalNanos / INTERVAL_PARTS);
        if (timer.poll(System.nanoTime()) && !stalls.isStalled(STALL.thread())) {
            loop.execute(() -> {});
        }
        if (timer.isStuck(timeoutNanos)) {
            stalls.stalled(STALL, timer.taskNanos());
        } else {
            stalls.running(STALL.thread());
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
