package io.mandate.bench.page;

import static io.mandate.bench.page.Cells.compared;
import static io.mandate.bench.page.Cells.paired;
import static io.mandate.verify.report.Series.show;

import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.verify.report.Plot;
import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The sections of the page on Mandate's own store. */
final class StoreSections {
    private record Line(String label, Metric metric) {}

    private static final List<Line> WRITES = List.of(
            new Line("CAS, 1 outstanding: p50", Metrics.CAS_1.p50()),
            new Line("CAS, 64 outstanding", Metrics.CAS_64.throughput()),
            new Line("CAS, 64 outstanding: p99", Metrics.CAS_64.p99()),
            new Line("CAS, 64 outstanding: CPU time per 1,000", Metrics.CAS_64.serverCpu()),
            new Line("CAS, 256 outstanding", Metrics.CAS_256.throughput()),
            new Line("CAS, 256 outstanding: CPU time per 1,000", Metrics.CAS_256.serverCpu()));
    private static final List<Line> OTHERS = List.of(
            new Line("CAS, 64 outstanding, in the first 10 s", Metrics.COLD.throughput()),
            new Line("CAS, 64 outstanding, in the first 10 s: p99", Metrics.COLD.p99()),
            new Line("linearizable reads, 64 outstanding", Metrics.READ_64.throughput()),
            new Line("lease grants, 64 outstanding", Metrics.GRANT_64.throughput()),
            new Line("lease renewals through followers", Metrics.RENEW.throughput()),
            new Line("an event reaches 1,000 watchers", Metrics.FANOUT_LAST),
            new Line("CPU use of an idle node", Metrics.IDLE_CPU),
            new Line("hand-over with 128 candidates: p50", Metrics.HANDOVER_MEDIAN),
            new Line("hand-over with 128 candidates: p99", Metrics.HANDOVER_HIGH),
            new Line("Raft leader killed, until a write succeeds", Metrics.FAILOVER),
            new Line("start of three nodes, until the first write", Metrics.START),
            new Line("resident memory of a new node", Metrics.RSS_STARTED),
            new Line("resident memory after 300,000 writes", Metrics.RSS_WRITTEN),
            new Line("resident memory after their compaction", Metrics.RSS_COMPACTED));

    private StoreSections() {}

    static Section besideEtcd(Findings found) {
        Table table = new Table("benchmark", found.fact("etcd").orElse("etcd"), "Mandate", "ratio");
        Plot plot = new Plot("Mandate's advantage over etcd as a factor: below 1, etcd is better", List.of());
        for (Line line : Stream.concat(WRITES.stream(), OTHERS.stream()).toList()) {
            Series etcd = found.series("etcd", line.metric.id());
            Series mandate = found.series("mandate", line.metric.id());
            table.row(line.label, compared(etcd, mandate, line.metric.unit()));
            double factor = Math.pow(
                    mandate.median() / etcd.median(), line.metric.unit().equals("/s") ? 1 : -1);
            plot.add(line.label, new Series(List.of(factor)), show(factor, "×"), factor >= 1);
        }
        return new Section(table, plot);
    }

    static Section rollingRestart(Findings found) {
        Table table = new Table("benchmark", found.fact("etcd").orElse("etcd"), "Mandate");
        for (Metric metric : Metrics.ROLLING) {
            table.row(
                    metric.quantity(),
                    Stream.of("etcd", "mandate")
                            .map(side -> Cells.spread(found.series(side, metric.id()), metric.unit())));
        }
        return new Section(table);
    }

    static Section tls(Findings found) {
        Table table = new Table("benchmark", found.fact("etcd").orElse("etcd"), "Mandate", "ratio");
        for (Line line : WRITES) {
            String id = line.metric.id();
            table.row(line.label, compared(found.series("etcd", id), found.series("mandate", id), line.metric.unit()));
        }
        return new Section(table);
    }

    /** Shows only ratios, because the figures of a single group are in {@link #besideEtcd}. */
    static Section groups(Findings found) {
        Table table = new Table("benchmark", "ratio of " + Metrics.COMPARED_GROUPS + " groups to one");
        List<Line> one = linesOfGroups(1);
        List<Line> many = linesOfGroups(Metrics.COMPARED_GROUPS);
        for (int i = 0; i < one.size(); i++) {
            List<Double> ofOne = found.inOrder("mandate", one.get(i).metric.id());
            List<Double> ofMany = found.inOrder("mandate", many.get(i).metric.id());
            table.row(one.get(i).label, paired(ofOne, ofMany, (base, other) -> other / base, ""));
        }
        return new Section(table);
    }

    private static List<Line> linesOfGroups(int count) {
        Metrics.Groups groups = Objects.requireNonNull(Metrics.GROUPS.get(count));
        return List.of(
                new Line("CAS, 256 outstanding: throughput", groups.throughput()),
                new Line("CAS, 256 outstanding: p99", groups.p99()),
                new Line("CAS, 256 outstanding: CPU time per 1,000", groups.serverCpu()),
                new Line("CPU use of an idle node", groups.idleCpu()),
                new Line("resident memory of a node after the load", groups.resident()),
                new Line("threads of a node", groups.threads()),
                new Line("start of three nodes, until each group takes a write", groups.start()),
                new Line("a leader killed, until each group takes a write", groups.recovery()));
    }
}
