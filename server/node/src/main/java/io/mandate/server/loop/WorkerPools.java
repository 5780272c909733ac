package io.mandate.server.loop;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates the thread pools for slow or blocking work, which must not run on an event loop. */
public final class WorkerPools {
    /**
     * The size of pools for work that unauthenticated clients can cause. It leaves half of the cores to the rest of the
     * node.
     */
    public static final int HALF_OF_PROCESSORS =
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    private static final int IDLE_SECONDS_MAX = 10;

    private WorkerPools() {}

    /** A pool whose threads end when they are idle, and which rejects a task when {@code waitingMax} wait already. */
    public static ThreadPoolExecutor bounded(String name, int threads, int waitingMax) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS_MAX,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(waitingMax),
                new DefaultThreadFactory(name, true));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
