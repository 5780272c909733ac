package io.mandate.server.raft.loop;

import io.mandate.server.raft.NodeLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The {@link NodeLoop} of a real node. It runs on the Netty event loop that also reads from the peer connections, so
 * Raft messages need no change of threads.
 */
public record NettyLoop(RelievedEventLoop eventLoop) implements NodeLoop {
    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        eventLoop.execute(task);
    }

    @Override
    public void executeAfterReading(Runnable task) {
        eventLoop.executeAfterEventLoopIteration(task);
    }

    @Override
    public void executeBlocking(Runnable call, Runnable then) {
        eventLoop.executeBlocking(call, then);
    }

    @Override
    public Future<?> schedule(Runnable task, long delayNanos) {
        return eventLoop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }
}
