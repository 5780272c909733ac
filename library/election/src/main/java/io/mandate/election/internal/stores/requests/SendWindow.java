package io.mandate.election.internal.stores.requests;

import io.mandate.election.internal.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * An adaptive limit of the requests that a process has in flight to a store. Requests beyond it wait in the process,
 * where they cost the store nothing, do not time out, and delay no renewal. Confined to a loop.
 *
 * <p>The window follows the latency, as delay-based congestion control does. If n requests were in flight and the last
 * of them took the time d, then n × target / d requests would have met the target latency. The window becomes that
 * number plus one, and adding one makes the shares of several processes equal over time. The window begins small after
 * each idle time, and doubles at most with each round trip, because after an outage all processes begin at once.
 *
 * <p>A window with a shorter target yields to a window with a longer target, even if that window belongs to another
 * process.
 */
public final class SendWindow {
    /** After this many consecutive failures, the store counts as unavailable. */
    private static final int FAILURES_WHEN_AWAY = 3;

    /**
     * The limits of a window.
     *
     * @param initial the size before the first answer
     * @param idleMax the largest size after an idle time, in which the store may have become slower
     * @param max the largest size
     * @param queueNanos how long requests may wait at the store: the target latency is this time plus twice the store's
     *     lowest latency
     * @param targetNanosMax the longest target, however slow the store is
     */
    public record Limits(int initial, int idleMax, int max, long queueNanos, long targetNanosMax) {}

    /**
     * Requests that are answered together.
     *
     * @param underWay how many requests were in flight, including these, when they were sent
     */
    public record Sent(int requests, int underWay, Moment at) {}

    private final Limits limits;
    private final Latency latency;
    private int size;
    private int underWay;
    private int failuresInARow;
    private @Nullable Moment lastAnswer;
    /** Since when requests have been under way without any answer. */
    private @Nullable Moment silentSince;

    /** @param latency shared by the windows of a process for one store */
    public SendWindow(Limits limits, Latency latency) {
        this.limits = limits;
        this.latency = latency;
        this.size = limits.initial;
    }

    /** How many more requests may be sent now. */
    public int room(Moment now) {
        if (underWay == 0 && lastAnswer != null && now.nanosSince(lastAnswer) > limits.queueNanos) {
            size = Math.min(size, limits.idleMax);
        }
        if (underWay > 0 && silentSince != null && now.nanosSince(silentSince) > limits.targetNanosMax) {
            // The store has stalled. Requests that are sent now would delay renewals when the store resumes.
            size = Math.min(size, Math.max(1, limits.initial / 4));
        }
        return Math.max(0, size - underWay);
    }

    /** Counts requests as under way until they are {@link #answered} or have {@link #failed}. */
    public Sent sent(int requests, Moment now) {
        if (underWay == 0) {
            silentSince = now;
        }
        underWay += requests;
        return new Sent(requests, underWay, now);
    }

    public void answered(Sent sent, Moment now) {
        long nanos = Math.max(1, now.nanosSince(sent.at));
        long targetNanos = Math.min(limits.targetNanosMax, 2 * latency.leastNanos(nanos, now) + limits.queueNanos);
        double fitting = (double) sent.underWay * targetNanos / nanos + 1;
        int grown = Math.max(limits.idleMax, Math.min(size + sent.requests, 2 * Math.max(underWay, sent.underWay)));
        // One late answer shrinks the window at most to half of the part in use, because a single request can be late
        // for reasons of its own.
        int used = Math.min(size, Math.max(underWay, sent.underWay));
        size = (int) Math.min(Math.min(limits.max, grown), Math.max(fitting, used / 2.0));
        underWay -= sent.requests;
        failuresInARow = 0;
        lastAnswer = now;
        silentSince = now;
    }

    public void failed(Sent sent) {
        size = Math.max(1, size / 4);
        underWay -= sent.requests;
        failuresInARow++;
    }

    /**
     * Whether the store counts as unavailable, because several requests in a row have failed. The queued requests would
     * then probably fail too, one after the other.
     */
    public boolean isStoreAway() {
        return failuresInARow >= FAILURES_WHEN_AWAY;
    }
}
