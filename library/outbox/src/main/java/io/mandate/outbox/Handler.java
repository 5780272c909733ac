package io.mandate.outbox;

import io.mandate.outbox.internal.table.Claims;
import java.time.Duration;

/**
 * The code that makes the call for each message of one class, for an application without Spring.
 *
 * @param name the name under which the messages are stored: up to 100 letters, digits, dots, hyphens and underscores
 * @param threads how many calls an instance makes at once, from 1 to 256
 * @param timeLimit after how long a call is interrupted and counts as failed, from a second to an hour
 * @apiNote For applications.
 */
public record Handler<T>(String name, Class<T> type, Work<T> work, int threads, Duration timeLimit) {
    static final int THREADS = 4;

    private static final int THREADS_MAX = Claims.COUNT_MAX;

    /** Handles one message. The message is done if the work returns, and is retried if it throws. */
    @FunctionalInterface
    public interface Work<T> {
        void handle(T payload, Delivery delivery) throws Exception;
    }

    /** Checks the bounds. */
    public Handler {
        if (!name.matches("[A-Za-z0-9][\\w.-]{0,99}")) {
            throw new IllegalArgumentException("'" + name
                    + "' is no name of a handler: use 1 to 100 letters, digits, dots, hyphens and"
                    + " underscores of ASCII, and begin with a letter or a digit");
        } else if (threads < 1 || threads > THREADS_MAX) {
            throw new IllegalArgumentException(
                    "handler '" + name + "' has " + threads + " threads: choose 1 to " + THREADS_MAX);
        }
        Bounds.require(
                "the time limit of handler '" + name + "'", timeLimit, Duration.ofSeconds(1), Duration.ofHours(1));
    }

    /** Returns a handler with four threads and a time limit of five minutes. */
    public static <T> Handler<T> of(String name, Class<T> type, Work<T> work) {
        return new Handler<>(name, type, work, THREADS, Duration.ofMinutes(5));
    }

    /** Returns this handler with another number of threads. */
    public Handler<T> withThreads(int count) {
        return new Handler<>(name, type, work, count, timeLimit);
    }

    /** Returns this handler with another time limit. */
    public Handler<T> withTimeLimit(Duration limit) {
        return new Handler<>(name, type, work, threads, limit);
    }
}
