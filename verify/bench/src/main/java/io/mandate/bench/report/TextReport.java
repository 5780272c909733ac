package io.mandate.bench.report;

import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.bench.metric.Product;
import io.mandate.bench.metric.Results;
import io.mandate.bench.metric.Summary;
import io.mandate.verify.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The results for people: one line for each metric, with medians, extremes and ratio. */
public final class TextReport {
    private static final String VOID_MARK = "void";

    private TextReport() {}

    public static String render(Results results) {
        List<String> titles = new ArrayList<>(List.of("work", "quantity", "unit"));
        for (Product product : results.products()) {
            titles.add(product.title() + " (min-max)");
            if (product != Product.ETCD) {
                titles.add("ratio");
            }
        }
        Table table = new Table(titles.toArray());
        Set<String> reasons = new TreeSet<>();
        for (Metric metric : Metrics.ALL) {
            if (results.hasAny(metric)) {
                table.row(line(results, metric).stream());
                for (Product product : Product.values()) {
                    results.voids(product, metric)
                            .forEach(reason -> reasons.add(product.title() + ", " + metric.work() + ": " + reason));
                }
            }
        }
        StringBuilder text = new StringBuilder(table.text());
        results.othersCores()
                .ifPresent(others -> text.append("\nOther processes used ")
                        .append(number(others.median()))
                        .append(" cores (")
                        .append(number(others.min()))
                        .append('-')
                        .append(number(others.max()))
                        .append(") while loops were measured.\n"));
        if (!reasons.isEmpty()) {
            text.append("\nVoid measurements, ignored above:\n");
            reasons.forEach(reason -> text.append("  ").append(reason).append('\n'));
        }
        return text.toString();
    }

    private static List<String> line(Results results, Metric metric) {
        Optional<Summary> etcd = results.summary(Product.ETCD, metric);
        List<String> cells = new ArrayList<>(List.of(metric.work(), metric.quantity(), metric.unit()));
        for (Product product : results.products()) {
            cells.add(cell(results, product, metric));
            if (product != Product.ETCD) {
                cells.add(Summary.ratio(results.summary(product, metric), etcd)
                        .map(TextReport::number)
                        .orElse(""));
            }
        }
        return cells;
    }

    private static String cell(Results results, Product product, Metric metric) {
        String text = results.summary(product, metric)
                .map(summary -> summary.count() == 1
                        ? number(summary.median())
                        : number(summary.median()) + " (" + number(summary.min()) + "-" + number(summary.max()) + ")")
                .orElse("");
        int voids = results.voids(product, metric).size();
        return voids == 0 ? text : (text + " " + voids + " " + VOID_MARK).strip();
    }

    /** Three significant digits, without an exponent. */
    static String number(double value) {
        double magnitude = Math.abs(value);
        int decimals = magnitude >= 100 ? 0 : magnitude >= 10 ? 1 : magnitude >= 1 ? 2 : 3;
        return String.format(Locale.ROOT, "%." + decimals + "f", value);
    }
}
