package io.mandate.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Waits in real time for a condition that other threads or processes bring about. The default timeout is generous,
 * because its only purpose is to end a test that would otherwise hang: no test should depend on the speed of the
 * machine. In virtual time, use {@link io.mandate.testkit.time.VirtualTime#runUntil(BooleanSupplier, Duration)}
 * instead.
 *
 * <pre>{@code
 * eventually("two candidates wait", () -> election.candidates().get(), waiting -> waiting.size() == 2);
 * }</pre>
 *
 * @apiNote For applications.
 */
public final class Eventually {
    /** The default timeout, 60 s. */
    public static final Duration LIMIT = Duration.ofSeconds(60);

    private static final long POLL_NANOS = 2_000_000;

    private static final long COSTLY_POLL_NANOS = 50_000_000;

    private Eventually() {}

    /**
     * Waits until a condition holds, polling it every 2 ms.
     *
     * @param what a description of the condition, for the failure message
     * @throws AssertionError if the condition does not hold within {@link #LIMIT}, if it throws a checked exception, or
     *     if the thread is interrupted. Unchecked exceptions propagate unchanged
     */
    public static void eventually(String what, Callable<Boolean> condition) {
        eventually(what, LIMIT, condition, holds -> holds);
    }

    /**
     * Polls a value until it satisfies a predicate.
     *
     * @param what a description of the expected state, for the failure message, which also shows the last value
     * @return the first value that satisfies the predicate
     * @throws AssertionError in the same cases as {@link #eventually(String, Callable)}
     */
    public static <T> T eventually(String what, Callable<T> read, Predicate<? super T> wanted) {
        return eventually(what, LIMIT, read, wanted);
    }

    /**
     * Polls a value like {@link #eventually(String, Callable, Predicate)}, with the given timeout.
     *
     * @param limit the timeout, which may be zero; the value is always read at least once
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
     * Waits until a condition holds or the timeout has passed, without failing the test. The condition is polled only
     * every 50 ms, so it may be expensive.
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
