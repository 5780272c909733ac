package io.mandate.outbox;

import io.mandate.outbox.internal.table.Claims;
import io.mandate.outbox.internal.table.State;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * What an instance knows of one handler's messages in one waiting state, and how many of them it may call. Pure: the
 * time and the random numbers are given. Confined to the dispatcher.
 *
 * <p>After some failures in a row, the service counts as down, and the lane makes only single calls with pauses between
 * them. The failures may also be those of bad messages, so these calls take the newest message and a random one in
 * turn. If one succeeds, the lane goes on from there, and bears four times as many failures until it is empty.
 */
final class Lane {
    private static final int FAILURES_BORNE = 5;
    private static final int MISSES_MAX = 4;
    private static final int FAILURES_BORNE_MAX = 5_000;
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    final Handler<?> handler;
    final State state;
    int running;

    /** The calls that still run although their messages are dead. Any thread changes it. */
    final AtomicInteger abandoned = new AtomicInteger();

    /** When a message is due; empty if none is known. */
    private OptionalLong dueNanos = OptionalLong.empty();

    private final RandomGenerator random;
    private long fromMillis;
    private int failures;
    private long pauseNanos = PAUSE_NANOS_MIN;
    private long probeNanos;
    private int failuresBorne = FAILURES_BORNE;
    private int misses;
    private long newestMillis;
    private boolean newestFirst;

    Lane(Handler<?> handler, State state, RandomGenerator random) {
        this.random = random;
        this.handler = handler;
        this.state = state;
    }

    /** Notes when the first message is due, by the database's clock. */
    void saw(long dueMillis, long nowMillis, long nowNanos) {
        fromMillis = dueMillis <= nowMillis ? dueMillis : 0;
        if (dueMillis > nowMillis && !isDown() && failures < FAILURES_BORNE) {
            failuresBorne = FAILURES_BORNE;
        }
        dueNanos = dueMillis - nowMillis > TimeUnit.MINUTES.toMillis(1)
                ? OptionalLong.empty()
                : OptionalLong.of(nowNanos + TimeUnit.MILLISECONDS.toNanos(Math.max(0, dueMillis - nowMillis)));
    }

    /** Notes that this instance may have committed a message. */
    void mayHaveMore(long nowNanos) {
        dueNanos = OptionalLong.of(nowNanos);
    }

    /** Returns how long it is until the lane has a message to call; {@link Long#MAX_VALUE} if it knows none. */
    long nanosUntilReady(long nowNanos) {
        return dueNanos.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(dueNanos.getAsLong() - nowNanos, isDown() ? probeNanos - nowNanos : 0);
    }

    Claims.Wanted wanted(int free) {
        if (!isDown() || newestFirst) {
            return new Claims.Wanted(handler.name(), state, isDown() ? 1 : free, fromMillis, 0, isDown());
        }

        long from = random.nextLong(Math.min(fromMillis, newestMillis), newestMillis + 1);
        return new Claims.Wanted(
                handler.name(),
                state,
                1,
                from,
                from == fromMillis ? random.nextInt(1 << random.nextInt(5, 11)) : 0,
                false);
    }

    void claimed(Claims.Claimed claimed, long nowNanos) {
        running += claimed.claims().size();
        if (isDown()) {
            if (!claimed.claims().isEmpty()) {
                pauseNanos = Math.min(pauseNanos + pauseNanos / 4, PAUSE_NANOS_MAX);
                probeNanos = nowNanos + pauseNanos;
            }
            newestMillis = newestFirst ? claimed.fromMillis() : newestMillis;
            // A random position may be beyond the end, and is then drawn again.
            newestFirst = !newestFirst && (!claimed.claims().isEmpty() || ++misses % MISSES_MAX == 0);
        }
        fromMillis = claimed.mayBeMore() ? claimed.fromMillis() : 0;
        if (!claimed.mayBeMore()) {
            dueNanos = OptionalLong.empty();
        }
    }

    void failed(long nowNanos) {
        if (!isDown() && ++failures == failuresBorne) {
            probeNanos = nowNanos + pauseNanos;
            newestFirst = true;
        }
    }

    /** Notes a success of the handler, in any lane. */
    void serviceWorks() {
        if (isDown()) {
            failuresBorne = Math.min(4 * failuresBorne, FAILURES_BORNE_MAX);
        }
        failures = 0;
        pauseNanos = PAUSE_NANOS_MIN;
    }

    private boolean isDown() {
        return failures == failuresBorne;
    }
}
