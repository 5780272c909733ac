package io.mandate.cli.top;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A node's metrics at one moment, or why there are none. Unknown figures are NaN. Immutable. */
final class Scrape {
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(\\{.*\\}|) (-?\\d+(?:\\.\\d+)?(?:[eE][-+]?\\d+)?)");
    private static final Pattern BOUND = Pattern.compile("\\ble=\"(\\d+(?:\\.\\d+)?(?:e-?\\d+)?)\"");

    final long nanos;
    final @Nullable String error;
    private final Map<String, Map<String, Double>> series = new HashMap<>();

    private Scrape(long nanos, @Nullable String error) {
        this.nanos = nanos;
        this.error = error;
    }

    /** Reads Prometheus' text format, and skips every line that is no finite sample. */
    static Scrape parse(String text, long nanos) {
        Scrape scrape = new Scrape(nanos, null);
        text.lines()
                .map(SAMPLE::matcher)
                .filter(Matcher::matches)
                .forEach(sample -> scrape.series
                        .computeIfAbsent(sample.group(1), name -> new HashMap<>())
                        .put(sample.group(2), Double.valueOf(sample.group(3))));
        return scrape;
    }

    static Scrape failed(String error) {
        return new Scrape(0, error);
    }

    /** The values of a metric, by the text of their labels. */
    Map<String, Double> series(String name) {
        return series.getOrDefault(name, Map.of());
    }

    /** Returns the sum of a metric over all labels, and so over all groups; NaN if the metric is missing. */
    double sum(String name) {
        return series(name).values().stream().reduce(Double::sum).orElse(Double.NaN);
    }

    /** Returns the cumulative counts of a histogram by their finite upper bounds, summed over all other labels. */
    SortedMap<Double, Double> buckets(String name) {
        SortedMap<Double, Double> buckets = new TreeMap<>();
        series(name + "_bucket")
                .forEach((labels, count) -> BOUND.matcher(labels)
                        .results()
                        .forEach(bound -> buckets.merge(Double.valueOf(bound.group(1)), count, Double::sum)));
        return buckets;
    }
}
