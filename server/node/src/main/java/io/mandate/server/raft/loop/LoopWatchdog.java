package io.mandate.server.raft.loop;

import io.mandate.server.loop.Stall;
import io.mandate.server.loop.StallTimer;
import io.mandate.server.loop.Stalls;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Watches the node's loop, which watches all other threads. It has the loop relieved if a write of the log hangs on it,
 * and reports a loop that is stuck in anything else. Such a loop sends no heartbeats, so the other members elect a
 * leader without being asked. Thread-safe.
 */
public final class LoopWatchdog implements AutoCloseable {
    private static final Stall STALL = new Stall("node-loop", true);

    /** As seldom as the default heartbeats, since looks are load on an idle node. */
    private static final long INTERVAL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int LOOKS_PER_TIMEOUT = 4;

    /** A call is worth a stand-in after one part in so many of the interval. */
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
        this.intervalNanos = Math.min(INTERVAL_NANOS_MAX, timeoutNanos / LOOKS_PER_TIMEOUT);
        this.timer = new StallTimer(loop, intervalNanos);
    }

    public void start() {
        thread.scheduleWithFixedDelay(this::look, intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
    }

    private void look() {
        loop.relieve(intervalNanos / INTERVAL_PARTS);
        if (timer.look(System.nanoTime()) && !stalls.isStalled(STALL.thread())) {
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
