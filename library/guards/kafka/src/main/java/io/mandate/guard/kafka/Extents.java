package io.mandate.guard.kafka;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;

/**
 * A bounded, ascending list of offset ranges in the fence topic, with which {@link TopicIndex} locates the operation
 * records of one resource. Nearby ranges are merged, so a range may also cover other records. Not thread-safe.
 */
final class Extents {
    /**
     * Ranges that are closer than this many offsets are merged, because reading through the gap costs less than another
     * request.
     */
    private static final int GAP_MIN = 256;

    static final int RANGES_MAX = 64;

    /** A range of offsets that includes {@code from} and excludes {@code to}. */
    record Range(long from, long to) {}

    private final List<Range> ranges = new ArrayList<>();

    /**
     * Adds an offset, extending the last range if it is near.
     *
     * @param offset an offset that is larger than all those added before
     */
    void add(long offset) {
        int last = ranges.size() - 1;
        if (last >= 0 && offset - ranges.get(last).to() < GAP_MIN) {
            ranges.set(last, new Range(ranges.get(last).from(), offset + 1));
        } else {
            ranges.add(new Range(offset, offset + 1));
            limitTo(RANGES_MAX);
        }
    }

    /**
     * Merges ranges until at most {@code count} remain. The oldest are merged first, because compaction has left the
     * fewest records between them.
     */
    void limitTo(int count) {
        while (ranges.size() > count) {
            Range oldest = ranges.remove(0);
            ranges.set(0, new Range(oldest.from(), ranges.getFirst().to()));
        }
    }

    void dropBefore(long offset) {
        ranges.removeIf(range -> range.to() <= offset);
        ranges.replaceAll(range -> new Range(Math.max(range.from(), offset), range.to()));
    }

    List<Range> ranges() {
        return List.copyOf(ranges);
    }

    String encode() {
        return ranges.stream().map(range -> range.from() + "-" + range.to()).collect(joining(" "));
    }

    /** @throws IllegalArgumentException if the text is not what {@link #encode} returns for offsets below the end */
    static Extents decode(String text, long end) {
        Extents extents = new Extents();
        long least = 0;
        for (String pair : text.isEmpty() ? new String[0] : text.split(" ", -1)) {
            int dash = Math.max(0, pair.indexOf('-'));
            Range range = new Range(Long.parseLong(pair.substring(0, dash)), Long.parseLong(pair.substring(dash + 1)));
            if (range.from() < least || range.to() <= range.from() || range.to() > end) {
                throw new IllegalArgumentException("the range " + pair + " is out of order");
            }
            extents.ranges.add(range);
            least = range.to();
        }
        return extents;
    }
}
