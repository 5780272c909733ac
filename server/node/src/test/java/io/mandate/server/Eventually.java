package io.mandate.server;

import static org.assertj.core.api.Assertions.fail;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Waits for something that other threads cause. The test kit has such a class too, but with a dependency on it this
 * module would wait for the kit's own tests, and most modules wait for this one.
 */
public final class Eventually {
    /** Only ends a test that would wait for ever. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final long POLL_MILLIS = 2;

    private Eventually() {}

    /** Waits until a condition holds. */
    public static void eventually(String what, Callable<Boolean> condition) {
        eventually(what, condition, holds -> holds);
    }

    /** Reads a value until it is as wanted, and returns it. */
    public static <T> T eventually(String what, Callable<T> read, Predicate<? super T> wanted) {
        long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
        try {
            T value = read.call();
            while (!wanted.test(value)) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    fail("not within %s: %s; last seen: %s", LIMIT, what, value);
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                value = read.call();
            }
            return value;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting: " + what, interrupted);
        } catch (Exception failed) {
            throw new AssertionError("failed while waiting: " + what, failed);
        }
    }
}
