package io.mandate.bench.metric;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The measurements that {@code --rows} selects, in the order in which they run: a row that leaves data behind or kills
 * nodes runs after those that it would affect.
 */
public enum Row {
    /** Three new nodes: from the first spawn to the first acknowledged put. */
    START,
    /** Compare-and-swap in the first seconds of new nodes. */
    COLD,
    /** Resident memory of new nodes, after a fixed number of writes, and after their compaction. */
    RSS,
    /** Compare-and-swap at 1, 64 and 256 outstanding. */
    CAS,
    /** Linearizable reads. */
    READS,
    /** One key, many watchers. */
    FANOUT,
    /** Keep-alives through followers. */
    RENEW,
    /** CPU time of nodes without clients. */
    IDLE,
    /** Lease grants. */
    GRANT,
    /** From the resignation of a leader to the term of the next of many candidates. */
    HANDOVER,
    /** From the kill of the leader to a successful write. Uses a cluster of its own. */
    FAILOVER,
    /** Mandate with 1, 4, 16 and 64 groups, each on a cluster of its own. */
    GROUPS;

    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * The rows in a comma-separated list; all rows for {@code all}.
     *
     * @throws IllegalArgumentException naming the valid rows
     */
    public static Set<Row> parse(String list) {
        if (list.equals("all")) {
            return EnumSet.allOf(Row.class);
        }
        Set<Row> rows = EnumSet.noneOf(Row.class);
        for (String id : list.split(",", -1)) {
            rows.add(Arrays.stream(values())
                    .filter(row -> row.id().equals(id.strip()))
                    .findFirst()
                    .orElseThrow(
                            () -> new IllegalArgumentException("no row '" + id.strip() + "'; there are " + ids())));
        }
        return rows;
    }

    private static List<String> ids() {
        return Arrays.stream(values()).map(Row::id).collect(Collectors.toList());
    }
}
