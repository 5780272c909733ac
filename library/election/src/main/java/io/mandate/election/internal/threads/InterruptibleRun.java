package io.mandate.election.internal.threads;

import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * One run of users' work on a thread of an executor. An interruption reaches the work only, and never what the thread
 * does before or after it. Thread-safe.
 */
public final class InterruptibleRun implements Runnable {
    /** Users' work. */
    @FunctionalInterface
    public interface Work {
        void run() throws Exception;
    }

    /** The number of stack frames to log, which is enough to reach the caller of a JDBC driver. */
    private static final int FRAMES_MAX = 25;

    private static final ScopedValue<InterruptibleRun> CURRENT = ScopedValue.newInstance();

    private final WorkThreads threads;
    private final Work work;

    /** The entries that the work gets in its MDC, beside those that its thread has. */
    private Map<String, String> logged = Map.of();

    private final Consumer<@Nullable Throwable> returned;
    private @Nullable Thread thread;
    private volatile boolean interrupted;
    private volatile boolean ended;
    private boolean noticed;
    private boolean wentOn;

    /** The run that continues the work on another thread while this run's thread only waits; null if there is none. */
    private @Nullable InterruptibleRun continuation;

    /** @param returned is called on the work's thread with the work's exception, or with null if it threw none */
    public InterruptibleRun(WorkThreads threads, Work work, Consumer<@Nullable Throwable> returned) {
        this.threads = threads;
        this.work = work;
        this.returned = returned;
    }

    /**
     * Returns a run with which another thread does the rest of this thread's work. Interruptions of this thread's run
     * go to the new run instead, whose work also gets this thread's MDC.
     */
    public static InterruptibleRun continuing(Work rest, Consumer<@Nullable Throwable> returned) {
        InterruptibleRun next = new InterruptibleRun(new WorkThreads("a job"), rest, returned);
        next.logged = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
        if (CURRENT.isBound()) {
            InterruptibleRun first = CURRENT.get();
            synchronized (first) {
                first.continuation = next;
                if (Thread.interrupted()) {
                    next.interrupt();
                }
            }
        }
        return next;
    }

    @Override
    public void run() {
        synchronized (this) {
            thread = Thread.currentThread();
            if (interrupted) {
                thread.interrupt();
            }
        }
        Throwable thrown = null;
        threads.entered();
        logged.forEach(MDC::put);
        try {
            ScopedValue.where(CURRENT, this).call(() -> {
                work.run();
                return true;
            });
        } catch (Throwable failed) {
            thrown = failed;
        } finally {
            logged.keySet().forEach(MDC::remove);
            threads.left();
        }
        synchronized (this) {
            thread = null;
            ended = true;
            // Also clears an interruption that the work has not seen.
            noticed |= !Thread.interrupted() && interrupted;
        }
        returned.accept(thrown);
    }

    public synchronized boolean hasBegun() {
        return thread != null || ended;
    }

    /** Interrupts the work now if it is running, or else as soon as it begins. */
    public synchronized void interrupt() {
        interrupted = true;
        if (continuation != null && !continuation.ended) {
            continuation.interrupt();
        } else if (thread != null) {
            Thread.State state = thread.getState();
            noticed |= state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
            thread.interrupt();
        }
    }

    /**
     * Notes that the work on this thread has checked its term, as a guard does before a write and before its commit. If
     * the work has noticed an interruption before, this shows that it continues regardless.
     */
    public static void workGoesOn() {
        if (CURRENT.isBound() && CURRENT.get().interrupted) {
            InterruptibleRun run = CURRENT.get();
            synchronized (run) {
                run.wentOn |= run.noticed || !Thread.currentThread().isInterrupted();
            }
        }
    }

    /**
     * Whether the work has heeded an interruption: the work has cleared its thread's interrupt flag, or was waiting
     * when the interruption came, and has not checked its term since. The waiting case covers work that catches the
     * exception and sets the flag again.
     */
    public synchronized boolean hasHeededInterruption() {
        return continuation == null ? noticed && !wentOn : continuation.hasHeededInterruption();
    }

    /** The top of the stack of the work, for a log line; empty unless it runs. */
    public synchronized String where() {
        if (continuation != null) {
            return continuation.where();
        }
        return thread == null
                ? ""
                : Stream.of(thread.getStackTrace())
                        .limit(FRAMES_MAX)
                        .map(frame -> frame.getClassName() + "." + frame.getMethodName() + ":" + frame.getLineNumber())
                        .collect(Collectors.joining(" < ", thread.getName() + ": ", ""));
    }
}
