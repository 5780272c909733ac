package io.mandate.election.internal.threads;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A fork-join pool that serves one run of a job. A parallel stream uses the pool of the thread that evaluates it. So if
 * the run is on a thread of this pool, the pool's other threads are exactly the threads that work for the run's
 * streams. Thread-safe.
 */
public final class RunPool extends ForkJoinPool {
    /** Marks the work of a job that should get a pool. */
    public interface Wanted {}

    private volatile @Nullable Object owner;

    /**
     * The pool thread that runs the work; null once the work has returned. That thread may then run tasks that the
     * work's streams have left.
     */
    private volatile @Nullable Thread first;

    /** The thread that waits for the run. */
    final Thread caller;

    private RunPool(Thread caller) {
        // One thread more than the common pool has, because with the common pool the caller's thread works too.
        super(ForkJoinPool.getCommonPoolParallelism() + 1, pool -> newThread(pool, caller), null, false);
        this.caller = caller;
    }

    private static ForkJoinWorkerThread newThread(ForkJoinPool pool, Thread caller) {
        ForkJoinWorkerThread thread = new ForkJoinWorkerThread(pool) {};
        thread.setName(caller.getName());
        thread.setContextClassLoader(caller.getContextClassLoader());
        return thread;
    }

    /**
     * Sets the owner of the current thread's pool, which is the object that the pool's stream threads work for from now
     * on. Does nothing outside a {@code RunPool}.
     */
    public static void setOwner(Object owner) {
        if (ForkJoinTask.getPool() instanceof RunPool pool) {
            pool.owner = owner;
        }
    }

    /**
     * Returns the owner of the current thread's pool. Null outside a {@code RunPool}, and on the pool thread that runs
     * the work itself.
     */
    public static @Nullable Object ownerOfThisThread() {
        return ForkJoinTask.getPool() instanceof RunPool pool && pool.first != Thread.currentThread()
                ? pool.owner
                : null;
    }

    static @Nullable RunPool ofThisThread() {
        return ForkJoinTask.getPool() instanceof RunPool pool ? pool : null;
    }

    /**
     * Runs work on a thread of a new pool, and waits for it. If the current thread already belongs to a
     * {@code RunPool}, the work runs on it directly. The work gets this thread's name, class loader, logging context
     * and interruptions, but no other thread-local.
     */
    public static void run(InterruptibleRun.Work work) throws Exception {
        if (ofThisThread() != null) {
            work.run();
            return;
        }

        AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
        CountDownLatch returned = new CountDownLatch(1);
        RunPool pool = new RunPool(Thread.currentThread());
        InterruptibleRun moved = InterruptibleRun.continuing(
                () -> {
                    pool.first = Thread.currentThread();

                    work.run();
                },
                failure -> {
                    pool.first = null;
                    thrown.set(failure);
                    returned.countDown();
                });
        try {
            pool.execute(moved);
            await(returned, moved);
        } finally {
            pool.shutdown();
        }
        if (thrown.get() instanceof Error error) {
            throw error;
        } else if (thrown.get() != null) {
            throw thrown.get() instanceof Exception failure ? failure : new IllegalStateException(thrown.get());
        }
    }

    private static void await(CountDownLatch returned, InterruptibleRun moved) {
        while (true) {
            try {
                returned.await();
                return;
            } catch (InterruptedException passedOn) {
                moved.interrupt();
            }
        }
    }
}
