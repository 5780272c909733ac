package io.mandate.server.raft.loop;

import io.mandate.server.loop.Watched;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A Netty event loop whose thread may make blocking calls, because a stand-in thread takes over the loop if such a call
 * hangs. So a fast fsync costs no context switch, and one that never returns does not silence the loop's connections.
 *
 * <p>The thread makes a call between two rounds of the loop, when no handler and no task is under way, and gives up the
 * loop for that time. A stand-in that {@link #relieve} starts takes it, and gives it back at the end of a round when
 * the call has returned. Only the thread that has the loop is {@linkplain #inEventLoop in the event loop}, and each
 * change goes through an atomic reference, so what is confined to the loop needs no lock.
 */
public final class RelievedEventLoop extends SingleThreadIoEventLoop implements Watched {
    /** How long one round of the loop may run tasks. It is Netty's default. */
    private static final long TASKS_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final long TASKS_BEFORE_CALL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private static final ThreadFactory STAND_INS = new DefaultThreadFactory("node-loop-stand-in", true);

    /** The thread that currently runs the loop; null during a blocking call, unless a stand-in has taken over. */
    private final AtomicReference<@Nullable Thread> runner = new AtomicReference<>();

    private final AtomicLong rounds = new AtomicLong();

    /** The loop's own thread, once it has started. */
    private volatile @Nullable Thread home;

    private volatile long calledNanos;
    private volatile boolean recalled;
    private @Nullable Runnable call;
    private @Nullable Runnable afterCall;

    public RelievedEventLoop() {
        super(null, new DefaultThreadFactory("node-loop", true), NioIoHandler.newFactory());
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return thread == runner.get();
    }

    /** See {@link io.mandate.server.raft.NodeLoop#executeBlocking}. */
    void executeBlocking(Runnable blocking, Runnable then) {
        if (call != null || Thread.currentThread() != home) {
            throw new IllegalStateException("a blocking call begins during another one, or off the loop");
        }
        call = blocking;
        afterCall = then;
    }

    @Override
    protected void run() {
        Thread self = Thread.currentThread();
        runner.set(self);
        home = self;
        ioHandler().initialize();
        do {
            round();
            makeCalls(self);
        } while (!confirmShutdown());
    }

    private void round() {
        runIo();
        if (isShuttingDown()) {
            ioHandler().prepareToDestroy();
        }
        runAllTasks(TASKS_NANOS_MAX);
        rounds.lazySet(rounds.get() + 1);
    }

    private void makeCalls(Thread self) {
        while (call != null && afterCall != null) {
            Runnable blocking = call;
            Runnable then = afterCall;
            // Runs the queued tasks first. They send the last iteration's responses, which would otherwise wait for the
            // blocking call.
            runAllTasks(TASKS_BEFORE_CALL_NANOS_MAX);
            call = null;
            afterCall = null;
            calledNanos = System.nanoTime();
            runner.set(null);
            try {
                blocking.run();
            } finally {
                takeBack(self);
            }
            then.run();
        }
    }

    private void takeBack(Thread self) {
        if (!runner.compareAndSet(null, self)) {
            recalled = true;
            execute(() -> {}); // ends the stand-in's wait for the network
            while (!runner.compareAndSet(null, self)) {
                LockSupport.park(this);
            }
            recalled = false;
        }
    }

    /** Starts a stand-in if the loop's thread has been in a call for longer than {@code callNanosMax}. Thread-safe. */
    void relieve(long callNanosMax) {
        if (home != null && runner.get() == null && System.nanoTime() - calledNanos > callNanosMax) {
            STAND_INS.newThread(this::standIn).start();
        }
    }

    private void standIn() {
        if (runner.compareAndSet(null, Thread.currentThread())) {
            try {
                do {
                    round();
                } while (!recalled && !confirmShutdown());
            } finally {
                runner.set(null);
                LockSupport.unpark(home);
            }
        }
    }

    /**
     * Returns the number of the current round. It stands still both when the loop is stuck and when it waits for the
     * network, so the caller must wake the loop to tell the two apart.
     */
    @Override
    public long task() {
        return rounds.get();
    }

    @Override
    public @Nullable Thread thread() {
        return runner.get();
    }
}
