package io.mandate.election.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name under which one partition of a job runs as a job of its own, such as {@code bill~3of16}. Stores and fences
 * keep these names, so their form never changes. A job without partitions is represented as partition 0 of 1, whose
 * name is the plain name of the job.
 */
public record PartitionName(String job, int index, int count) {
    /**
     * The most partitions of one job. It is limited because each partition has an election and two records in the
     * store, and needs as many requests for each slot as a whole job.
     */
    public static final int COUNT_MAX = 256;

    private static final Pattern FORM = Pattern.compile("(.+)~(0|[1-9]\\d{0,2})of([1-9]\\d{0,2})");

    public PartitionName {
        if (count < 1 || count > COUNT_MAX) {
            throw new IllegalArgumentException("job '" + job + "' cannot have " + count + " partitions: choose 1 to "
                    + COUNT_MAX + ", about four for each instance");
        } else if (index < 0 || index >= count) {
            throw new IllegalArgumentException(
                    "job '" + job + "' has no partition " + index + ": name one from 0 to " + (count - 1));
        }
    }

    /** Parses {@link #text}. Any other name is a job without partitions. */
    public static PartitionName of(String name) {
        Matcher parts = FORM.matcher(name);
        if (parts.matches()) {
            int index = Integer.parseInt(parts.group(2));
            int count = Integer.parseInt(parts.group(3));
            if (count > 1 && count <= COUNT_MAX && index < count) {
                return new PartitionName(parts.group(1), index, count);
            }
        }
        return new PartitionName(name, 0, 1);
    }

    public String text() {
        return count == 1 ? job : job + "~" + index + "of" + count;
    }
}
