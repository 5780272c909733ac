package io.mandate.cli.top;

import io.mandate.cli.output.Fields;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The figures of a node, in the order in which they are printed. */
enum Column {
    WRITES("WR/S", "writesPerSecond", 0),
    READS("RD/S", "readsPerSecond", 0),
    P50("P50", "latencyP50Millis", 1),
    P99("P99", "latencyP99Millis", 1),
    BATCH("BATCH", "writesPerForce", 1),
    FORCE("FORCE", "forceMillis", 1),
    LAG("LAG", "lag", 0),
    LEASES("LEASE", "leases", 0),
    WATCHERS("WATCH", "watchers", 0),
    ELECTIONS("ELECT", "elections", 0),
    CHANGES("CHG", "leaderChanges", 0);

    private static final String APPLIES = "etcd_server_apply_duration_seconds_count";
    private static final String FSYNCS = "etcd_disk_wal_fsync_duration_seconds";
    private static final String PROPOSALS = "mandate_proposal_duration_seconds";

    final String heading;
    final String field;
    private final int decimals;

    Column(String heading, String field, int decimals) {
        this.heading = heading;
        this.field = field;
        this.decimals = decimals;
    }

    /** Returns this column's figure for a node; null if it is unknown. */
    @Nullable
    BigDecimal of(NodeFigures node, List<NodeFigures> all) {
        double value = switch (this) {
            case WRITES -> node.rate(APPLIES);
            case READS -> node.rate("etcd_mvcc_range_total");
            case P50 -> 1e3 * node.quantile(PROPOSALS, 0.5);
            case P99 -> 1e3 * node.quantile(PROPOSALS, 0.99);
            case BATCH -> node.increase(APPLIES) / node.increase(FSYNCS + "_count");
            case FORCE -> 1e3 * node.increase(FSYNCS + "_sum") / node.increase(FSYNCS + "_count");
            case LAG -> node.lag(all);
            case LEASES -> node.now().sum("mandate_leases");
            case WATCHERS -> node.now().sum("etcd_debugging_mvcc_watcher_total");
            case ELECTIONS -> node.now().sum("mandate_elections");
            case CHANGES -> node.now().sum("etcd_server_leader_changes_seen_total");
        };
        return Fields.rounded(value, decimals);
    }
}
