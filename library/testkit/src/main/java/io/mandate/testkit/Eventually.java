package io.mandate.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Waits, in real time, for something that other threads or processes cause. The limit only ends a test that would wait
 * for ever, so it is generous: no test should depend on how fast a machine is. In virtual time, use
 * {@link io.mandate.testkit.time.VirtualTime#runUntil(BooleanSupplier, Duration)} instead.
 *
 * <pre>{@code
 * eventually("two candidates wait", () -> election.candidates().get(), waiting -> waiting.size() == 2);
 * }</pre>
 */
public final class Eventually {
    /** How long a test waits unless it says otherwise: 60 s. */
    public static final Duration LIMIT = Duration.ofSeconds(60);

    private static final long POLL_NANOS = 2_000_000;

    private static final long COSTLY_POLL_NANOS = 50_000_000;

    private Eventually() {}

    /**
     * Waits until a condition holds.
     *
     * @param what the condition in words, for the failure
     * @throws AssertionError if it does not hold within {@link #LIMIT}, or if testing it throws a checked exception;
     *     other exceptions pass through
     */
    public static void eventually(String what, Callable<Boolean> condition) {
        eventually(what, LIMIT, condition, holds -> holds);
    }

    /**
     * Reads a value until it is as wanted.
     *
     * @param what the wanted state in words, for the failure, which also names the value that was read last
     * @return the first value that is as wanted
     * @throws AssertionError as {@link #eventually(String, Callable)}
     */
    public static <T> T eventually(String what, Callable<T> read, Predicate<? super T> wanted) {
        return eventually(what, LIMIT, read, wanted);
    }

    /**
     * As {@link #eventually(String, Callable, Predicate)}, with another limit.
     *
     * @param limit zero or more; the value is read at least once
     */
    public static <T> T eventually(String what, Duration limit, Callable<T> read, Predicate<? super T> wanted) {
        long startNanos = System.nanoTime();
        while (true) {
            T value = call(what, read);
            if (wanted.test(value)) {
                return value;
            }
            if (System.nanoTime() - startNanos >= limit.toNanos()) {
                throw new AssertionError("not within " + limit + ": " + what + "; last seen: " + value);
            }
            LockSupport.parkNanos(POLL_NANOS);
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted while waiting: " + what + "; last seen: " + value);
            }
        }
    }

    /**
     * Waits until a condition holds or the limit has passed, for a caller that goes on in both cases. The condition is
     * tested only every 50 ms, so it may be costly.
     *
     * @return whether the condition held in time
     * @throws IllegalStateException if the thread is interrupted
     */
    public static boolean holdsWithin(Duration limit, BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos >= limit.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(COSTLY_POLL_NANOS);
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting");
            }
        }
        return true;
    }

    private static <T> T call(String what, Callable<T> read) {
        try {
            return read.call();
        } catch (RuntimeException failed) {
            throw failed;
        } catch (Exception failed) {
            if (failed instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new AssertionError("failed while waiting: " + what, failed);
        }
    }
}
