package io.mandate.server.http.port;

import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An event loop on which a timer of {@link #TIMEOUT} expires when the test says so, however busy the machine is. */
final class HeldTimers extends SingleThreadIoEventLoop {
    /** Longer than any test, and unlike any delay of gRPC. */
    static final Duration TIMEOUT = Duration.ofDays(3);

    /** A task that the port has scheduled. */
    record Timer(Runnable task, ScheduledFuture<?> scheduled) {}

    private final BlockingQueue<Timer> timers = new LinkedBlockingQueue<>();

    HeldTimers() {
        super(null, new DefaultThreadFactory("held-timers", true), NioIoHandler.newFactory());
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        ScheduledFuture<?> scheduled = super.schedule(task, delay, unit);
        if (unit.toMillis(delay) == TIMEOUT.toMillis()) {
            timers.add(new Timer(task, scheduled));
        }
        return scheduled;
    }

    /** Waits for the next timer, in the order in which they were started. */
    Timer nextTimer() throws InterruptedException {
        return Objects.requireNonNull(
                timers.poll(PortFixture.WAIT_SECONDS_MAX, TimeUnit.SECONDS), "the port has started no timer");
    }

    /** Lets a timer expire after the loop has read what was sent so far. Returns false if the port has cancelled it. */
    boolean expire(Timer timer) throws Exception {
        CompletableFuture<Boolean> ran = new CompletableFuture<>();
        Runnable expiry = () -> {
            boolean live = !timer.scheduled().isCancelled();
            if (live) {
                timer.task().run();
            }
            ran.complete(live);
        };
        // The loop serves its sockets once before it runs a task that one of its own tasks has scheduled.
        execute(() -> schedule(expiry, 0, TimeUnit.NANOSECONDS));
        return ran.get(PortFixture.WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
