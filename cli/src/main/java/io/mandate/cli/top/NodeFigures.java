package io.mandate.cli.top;

import java.util.List;
import java.util.Map;

/** What a node did between two scrapes. Unknown figures are NaN. */
record NodeFigures(String name, Scrape before, Scrape now) {
    private static final String START = "process_start_time_seconds";
    private static final String HAS_LEADER = "etcd_server_has_leader";

    /** Whether the node answers, and knows a leader of each group. */
    boolean isWell() {
        return now.sum(HAS_LEADER) == groups();
    }

    int groups() {
        return now.series(HAS_LEADER).size();
    }

    double groupsLed() {
        return now.sum("etcd_server_is_leader");
    }

    String role() {
        if (!isWell()) {
            return now.error == null ? "no leader" : "down";
        }
        if (groupsLed() > 0) {
            return "leader";
        }
        return now.sum("etcd_server_is_learner") > 0 ? "learner" : "follower";
    }

    /** Returns how much a counter grew between the scrapes; NaN if the node restarted, which resets its counters. */
    double increase(String counter) {
        double increase = now.sum(counter) - before.sum(counter);
        return increase >= 0 && now.series(START).equals(before.series(START)) ? increase : Double.NaN;
    }

    double rate(String counter) {
        return increase(counter) * 1e9 / (now.nanos - before.nanos);
    }

    /**
     * Returns a quantile of the observations between the scrapes. It is interpolated within its bucket, as Prometheus
     * does, and is the largest finite bound if it lies above all buckets.
     */
    double quantile(String histogram, double share) {
        double rank = share * increase(histogram + "_count");
        if (Double.isNaN(rank) || rank == 0) {
            return Double.NaN;
        }
        Map<Double, Double> earlier = before.buckets(histogram);
        double lower = 0;
        double below = 0;
        for (Map.Entry<Double, Double> bucket : now.buckets(histogram).entrySet()) {
            double count = bucket.getValue() - earlier.getOrDefault(bucket.getKey(), 0.0);
            if (count >= rank) {
                return lower + (bucket.getKey() - lower) * (rank - below) / (count - below);
            }
            lower = bucket.getKey();
            below = count;
        }
        return lower;
    }

    /** Returns how many log entries some node knows as committed and this node has not applied, over all groups. */
    double lag(List<NodeFigures> all) {
        return now.series("etcd_server_proposals_applied_total").entrySet().stream()
                .mapToDouble(applied -> all.stream()
                        .mapToDouble(node -> node.now
                                        .series("etcd_server_proposals_committed_total")
                                        .getOrDefault(applied.getKey(), 0.0)
                                - applied.getValue())
                        .reduce(0, Math::max))
                .reduce(Double::sum)
                .orElse(Double.NaN);
    }
}
