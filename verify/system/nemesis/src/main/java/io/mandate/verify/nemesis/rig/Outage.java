package io.mandate.verify.nemesis.rig;

import io.mandate.verify.result.Result;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A time in which a fault may have stopped the work.
 *
 * @param fault its name, or {@link #PAIR}
 */
public record Outage(String fault, long fromNanos, long toNanos) {
    public static final String PAIR = "TWO_AT_ONCE";

    public static Outage of(List<? extends Enum<?>> round, long fromNanos) {
        return new Outage(round.size() == 1 ? round.get(0).name() : PAIR, fromNanos, System.nanoTime());
    }

    /**
     * Adds the longest time for which one of the resources acknowledged no write.
     *
     * @param acknowledged for each resource, when writes were acknowledged, in any order
     */
    public void addTo(Result result, Collection<List<Long>> acknowledged) {
        long longest = acknowledged.stream().mapToLong(this::longestGap).max().orElse(0);
        result.add("recovery", fault + " " + TimeUnit.NANOSECONDS.toMillis(longest));
    }

    /** Returns the longest time without one of these writes, in nanoseconds. */
    public long longestGap(List<Long> acknowledged) {
        long last = fromNanos;
        long longest = 0;
        for (long nanos : acknowledged.stream().sorted().toList()) {
            if (nanos > fromNanos && nanos <= toNanos) {
                longest = Math.max(longest, nanos - last);
                last = nanos;
            }
        }
        return Math.max(longest, toNanos - last);
    }
}
