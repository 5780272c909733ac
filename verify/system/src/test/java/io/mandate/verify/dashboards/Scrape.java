package io.mandate.verify.dashboards;

import io.mandate.verify.process.ClusterNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The samples of some nodes at one time. Each has the label {@code instance}, as in Prometheus. */
record Scrape(Map<Series, Double> samples) {
    static final String INSTANCE = "instance";

    private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(\\{.*})? (\\S+)$");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");
    private static final int READ_MILLIS_MAX = 30_000;

    /** A name with its labels. */
    record Series(String name, Map<String, String> labels) {
        String label(String label) {
            return labels.getOrDefault(label, "");
        }
    }

    static Scrape of(List<ClusterNode> nodes) throws IOException {
        Map<Series, Double> samples = new HashMap<>();
        for (ClusterNode node : nodes) {
            Matcher line = SAMPLE.matcher(page(node));
            while (line.find()) {
                Map<String, String> labels = new TreeMap<>(Map.of(INSTANCE, node.name()));
                LABEL.matcher(line.group()).results().forEach(label -> labels.put(label.group(1), label.group(2)));
                samples.put(new Series(line.group(1), labels), Double.valueOf(line.group(3)));
            }
        }
        return new Scrape(samples);
    }

    private static String page(ClusterNode node) throws IOException {
        URLConnection connection =
                URI.create(node.clientUrl() + "/metrics").toURL().openConnection();
        connection.setReadTimeout(READ_MILLIS_MAX);
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** By how much each series has grown. One that has appeared meanwhile began at 0. */
    Scrape since(Scrape earlier) {
        Map<Series, Double> grown = new HashMap<>(samples);
        grown.replaceAll((series, value) -> value - earlier.samples.getOrDefault(series, 0.0));
        return new Scrape(grown);
    }

    Scrape where(Predicate<Series> wanted) {
        Map<Series, Double> kept = new HashMap<>(samples);
        kept.keySet().removeIf(wanted.negate());
        return new Scrape(kept);
    }

    /** The sums of a metric, by the values of some labels. */
    Map<List<String>, Double> sumBy(String name, String... labels) {
        return where(series -> series.name().equals(name)).samples.entrySet().stream()
                .collect(Collectors.toMap(
                        sample -> List.of(labels).stream()
                                .map(sample.getKey()::label)
                                .toList(),
                        Map.Entry::getValue,
                        Double::sum));
    }

    /** The sum of a metric; NaN if it has no series. */
    double sum(String name) {
        return sumBy(name).getOrDefault(List.of(), Double.NaN);
    }
}
