package io.mandate.store.aws;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates single-thread executors for blocking AWS SDK calls. The thread is a daemon, and exits while it is idle. */
final class IdleThread {
    private static final long IDLE_SECONDS_MAX = 10;

    private IdleThread() {}

    static ThreadPoolExecutor named(String name, int waitingMax) {
        ThreadPoolExecutor thread = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS_MAX, TimeUnit.SECONDS, new ArrayBlockingQueue<>(waitingMax), task -> {
                    Thread created = new Thread(task, name);
                    created.setDaemon(true);
                    return created;
                });
        thread.allowCoreThreadTimeOut(true);
        return thread;
    }
}
