package io.mandate.election.internal.threads;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates daemon threads and keeps track of them until they end, so that their owner can wait for that: a thread that
 * still runs keeps the class loader of an undeployed application. Thread-safe.
 */
public final class OwnedThreads {
    private static final class Owned extends Thread {
        Owned(Runnable task, String name) {
            // It may be born in a job, whose guard it must not inherit.
            super(null, task, name, 0, false);
        }
    }

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    /** Whether the library has created the current thread; false for a thread of the application's executor. */
    public static boolean includeThisThread() {
        return Thread.currentThread() instanceof Owned;
    }

    /** Returns a factory whose threads have this name, followed by a number. */
    public ThreadFactory numbered(String name) {
        AtomicLong created = new AtomicLong();
        return task -> create(task, name + created.incrementAndGet());
    }

    /** Creates threads of this name. */
    public ThreadFactory named(String name) {
        return task -> create(task, name);
    }

    private Thread create(Runnable task, String name) {
        threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        Thread thread = new Owned(task, name);
        thread.setDaemon(true);
        threads.add(thread);
        return thread;
    }

    /**
     * Waits until all threads but the calling one have ended. An interruption ends the waiting, and stays set.
     *
     * @return the names of those that still run after the timeout
     */
    public List<String> awaitEnd(Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try {
            for (Thread thread : threads) {
                long leftMillis = (deadlineNanos - System.nanoTime()) / 1_000_000;
                if (thread != Thread.currentThread() && leftMillis > 0) {
                    thread.join(leftMillis);
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return threads.stream()
                .filter(thread -> thread != Thread.currentThread() && thread.isAlive())
                .map(Thread::getName)
                .toList();
    }
}
