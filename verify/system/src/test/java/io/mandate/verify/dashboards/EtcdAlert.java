package io.mandate.verify.dashboards;

import java.util.List;
import java.util.Map;
import java.util.function.DoublePredicate;

/**
 * The conditions of etcd's standard alerts, over the time of one fault instead of minutes. So a threshold of a rate is
 * any growth here. Those on Prometheus' own {@code up} are left out, and those on slow disks and networks.
 */
enum EtcdAlert {
    MEMBER_DOWN,
    NO_LEADER,
    FAILED_CALLS,
    FAILED_PROPOSALS,
    LOW_SPACE,
    FRAGMENTED,
    LEADER_CHANGES,
    SLOW_CALLS;

    private static final String HANDLED = "grpc_server_handled_total";
    private static final String SIZE = "etcd_mvcc_db_total_size_in_bytes";
    private static final String FAILURES =
            "Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded";

    boolean fires(Scrape now, Scrape grown) {
        return switch (this) {
            case MEMBER_DOWN -> grown.sum("etcd_network_peer_sent_failures_total") > 0;
            case NO_LEADER ->
                now.sumBy("etcd_server_has_leader", Scrape.INSTANCE).containsValue(0.0);
            case FAILED_CALLS ->
                anyRatio(
                        grown.where(series -> series.label("grpc_code").matches(FAILURES))
                                .sumBy(HANDLED, Scrape.INSTANCE, "grpc_method"),
                        grown.sumBy(HANDLED, Scrape.INSTANCE, "grpc_method"),
                        ratio -> ratio > 0.05);
            case FAILED_PROPOSALS -> grown.sum("etcd_server_proposals_failed_total") > 0;
            case LOW_SPACE ->
                anyRatio(
                        now.sumBy(SIZE, Scrape.INSTANCE),
                        now.sumBy("etcd_server_quota_backend_bytes", Scrape.INSTANCE),
                        ratio -> ratio > 0.95);
            case FRAGMENTED ->
                now.sum(SIZE) > 1 << 20
                        && anyRatio(
                                now.sumBy("etcd_mvcc_db_total_size_in_use_in_bytes", Scrape.INSTANCE),
                                now.sumBy(SIZE, Scrape.INSTANCE),
                                ratio -> ratio < 0.5);
            case LEADER_CHANGES -> grown.sum("etcd_server_leader_changes_seen_total") > 0;
            case SLOW_CALLS -> {
                Scrape unary = grown.where(series -> series.label("grpc_type").equals("unary"));
                yield anyRatio(
                        unary.where(series -> series.label("le").equals("0.25"))
                                .sumBy("grpc_server_handling_seconds_bucket", Scrape.INSTANCE, "grpc_method"),
                        unary.sumBy("grpc_server_handling_seconds_count", Scrape.INSTANCE, "grpc_method"),
                        ratio -> ratio < 0.99);
            }
        };
    }

    private static boolean anyRatio(
            Map<List<String>, Double> parts, Map<List<String>, Double> wholes, DoublePredicate wanted) {
        return parts.entrySet().stream()
                .anyMatch(part -> wanted.test(part.getValue() / wholes.getOrDefault(part.getKey(), Double.NaN)));
    }
}
