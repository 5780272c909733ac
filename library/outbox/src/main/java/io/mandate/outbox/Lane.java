package io.mandate.outbox;

import io.mandate.outbox.internal.table.Claims;
import io.mandate.outbox.internal.table.State;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * What an instance knows of one handler's messages in one waiting state, and how many of them it may call. Pure: the
 * time is an argument. Confined to the dispatcher.
 *
 * <p>After some failures in a row, the service counts as down, and the lane makes only single calls with pauses between
 * them. The failures may also be those of bad messages. So from then on the lane takes the newest and the oldest
 * message in turn, until it is empty, and a good message need not wait behind the bad ones.
 */
final class Lane {
    private static final int FAILURES_MAX = 5;
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    final Handler<?> handler;
    final State state;
    int running;

    /** When a message is due; empty if none is known. */
    private OptionalLong dueNanos = OptionalLong.empty();

    private long fromMillis;
    private int failures;
    private long pauseNanos = PAUSE_NANOS_MIN;
    private long probeNanos;
    private boolean alternates;
    private boolean newestFirst;

    Lane(Handler<?> handler, State state) {
        this.handler = handler;
        this.state = state;
    }

    /** Notes when the first message is due, by the database's clock. */
    void saw(long dueMillis, long nowMillis, long nowNanos) {
        fromMillis = dueMillis <= nowMillis ? dueMillis : 0;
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
        return new Claims.Wanted(handler.name(), state, isDown() ? 1 : free, fromMillis, newestFirst);
    }

    void claimed(Claims.Claimed claimed, long nowNanos) {
        running += claimed.claims().size();
        if (isDown() && !claimed.claims().isEmpty()) {
            pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
            probeNanos = nowNanos + pauseNanos;
        }
        if (!claimed.mayBeMore()) {
            dueNanos = OptionalLong.empty();
            fromMillis = 0;
            alternates = isDown();
        } else if (!newestFirst) {
            fromMillis = claimed.fromMillis();
        }
        newestFirst = alternates && !newestFirst;
    }

    void failed(long nowNanos) {
        if (failures < FAILURES_MAX && ++failures == FAILURES_MAX) {
            probeNanos = nowNanos + pauseNanos;
            alternates = true;
            newestFirst = true;
        }
    }

    /** Notes a success of the handler, in any lane. */
    void serviceWorks() {
        failures = 0;
        pauseNanos = PAUSE_NANOS_MIN;
    }

    private boolean isDown() {
        return failures == FAILURES_MAX;
    }
}
