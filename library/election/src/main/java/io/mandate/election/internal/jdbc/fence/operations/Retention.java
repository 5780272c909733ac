package io.mandate.election.internal.jdbc.fence.operations;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * How long, and up to what count, the records of completed {@code once} operations are kept. Each record carries the
 * retention of the guard that wrote it, so that a guard with a shorter retention does not delete it.
 *
 * <p>The table has no column for it, so it is stored in the high bits of {@code recorded_millis}. In rows of the first
 * format, the high bits are 0.
 *
 * <pre>
 * 51..62  the age, as an index of {@link #AGES_MILLIS}
 * 42..50  the count, as an index of {@link #COUNTS}
 *  0..41  milliseconds since 1970, until 2109
 * </pre>
 */
public record Retention(long ageMillis, long count) {
    /** The modulus that extracts the time: {@code recorded_millis % TIMES} is the milliseconds since 1970. */
    public static final long TIMES = 1L << 42;

    private static final int COUNT_BITS = 9;

    /**
     * The ages that can be stored: whole seconds up to 2 minutes, minutes up to 2 hours, hours up to 5 days, and then
     * days. The indexes are stored in the database, so only append values.
     */
    private static final long[] AGES_MILLIS = Arrays.stream(
                    new long[][] {{1_000, 0, 120}, {60_000, 3, 120}, {3_600_000, 3, 120}, {86_400_000, 6, 3_653}})
            .flatMapToLong(unit -> LongStream.rangeClosed(unit[1], unit[2]).map(units -> units * unit[0]))
            .toArray();

    /**
     * The counts that can be stored: every count below 200, then the counts whose first two digits form an even number
     * and whose other digits are 0. The indexes are stored in the database, so only append values.
     */
    private static final long[] COUNTS = LongStream.concat(
                    LongStream.range(0, 200),
                    LongStream.iterate(200, count -> count <= 100_000_000, count -> count + 2 * secondDigit(count)))
            .toArray();

    /**
     * The limit of resources whose longest retention is remembered. For further resources, each guard knows only its
     * own retention.
     */
    private static final int RESOURCES_MAX = 10_000;

    private static final Map<String, Retention> LONGEST = new ConcurrentHashMap<>();

    /** Rounds a retention up to a value that can be stored. */
    static Retention of(Duration age, int count) {
        return new Retention(AGES_MILLIS[ceiling(AGES_MILLIS, age.toMillis())], COUNTS[ceiling(COUNTS, count)]);
    }

    /** As {@link #of}, and also remembers the resource's longest retention. Called for each new guard. */
    static Retention declare(String resource, Duration age, int count) {
        Retention own = of(age, count);
        if (LONGEST.size() < RESOURCES_MAX || LONGEST.containsKey(resource)) {
            LONGEST.merge(resource, own, Retention::max);
        }
        return own;
    }

    /**
     * Returns how long this guard keeps an operation. An operation that an earlier release has recorded may come from
     * any guard, so it gets the longest retention that this process knows for the resource.
     */
    Retention forRow(String resource, long recordedMillis) {
        long code = recordedMillis / TIMES;
        Retention recorded = code <= 0
                ? LONGEST.getOrDefault(resource, this)
                : new Retention(at(AGES_MILLIS, code >> COUNT_BITS), at(COUNTS, code % (1 << COUNT_BITS)));
        // Ignore the count limit for a row with a longer age limit than this guard's, so that this guard's frequent
        // operations do not push the row out early.
        return recorded.ageMillis > ageMillis ? new Retention(recorded.ageMillis, Long.MAX_VALUE) : max(recorded);
    }

    /** Returns this retention encoded in the high bits. Adding a time gives the value of {@code recorded_millis}. */
    long base() {
        return (((long) ceiling(AGES_MILLIS, ageMillis) << COUNT_BITS) | ceiling(COUNTS, count)) * TIMES;
    }

    private Retention max(Retention other) {
        return new Retention(Math.max(ageMillis, other.ageMillis), Math.max(count, other.count));
    }

    private static long at(long[] values, long index) {
        return values[(int) Math.min(index, values.length - 1)];
    }

    private static int ceiling(long[] ascending, long value) {
        int found = Arrays.binarySearch(ascending, value);
        return found >= 0 ? found : -found - 1;
    }

    /** Returns the value of the second digit's place: 10 for 200, 100 for 1,000. */
    private static long secondDigit(long number) {
        return number < 100 ? 1 : 10 * secondDigit(number / 10);
    }
}
