package io.mandate.server.meter;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * Metrics in Prometheus' text format, version 0.0.4, with exactly the given names. The Prometheus library has naming
 * rules that etcd's names violate: counters without {@code _total}, gauges with it. Thread-safe.
 */
public final class TextMetrics {
    private enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        SUMMARY
    }

    private interface Series {
        void append(StringBuilder text, String name);
    }

    private record Family(Type type, String help, List<Series> series) {}

    private final Map<String, Family> families = new TreeMap<>();

    /** Adds a counter. A NaN value is omitted. */
    public void counter(String name, String help, Labels labels, DoubleSupplier value) {
        add(Type.COUNTER, name, help, number(labels, value));
    }

    /** Adds a counter that begins at 0, and returns it. */
    public LongAdder counter(String name, String help, Labels labels) {
        LongAdder count = new LongAdder();
        counter(name, help, labels, count::doubleValue);
        return count;
    }

    /** Adds counters that come and go, or that are too many to name at the start. */
    public void counters(String name, String help, Supplier<Map<Labels, Long>> present) {
        add(Type.COUNTER, name, help, numbers(present));
    }

    /** Adds gauges that come and go. */
    public void gauges(String name, String help, Supplier<Map<Labels, Long>> present) {
        add(Type.GAUGE, name, help, numbers(present));
    }

    private static Series numbers(Supplier<Map<Labels, Long>> present) {
        return (text, name) -> present.get().forEach((labels, value) -> line(text, name, labels, value.toString()));
    }

    /** Adds a summary, with its recent maximum as a gauge whose name ends in {@code _max}, and returns it. */
    public Summary summary(String name, String help, Labels labels) {
        Summary summary = new Summary(System::nanoTime);
        add(Type.SUMMARY, name, help, (text, family) -> summary.append(text, family, labels));
        gauge(name + "_max", help, labels, summary::recentMax);
        return summary;
    }

    /** Adds a gauge. A NaN value is omitted. */
    public void gauge(String name, String help, Labels labels, DoubleSupplier value) {
        add(Type.GAUGE, name, help, number(labels, value));
    }

    /** Adds a histogram. */
    public void histogram(String name, String help, Labels labels, Histogram histogram) {
        add(Type.HISTOGRAM, name, help, (text, family) -> histogram.append(text, family, labels));
    }

    /** Adds a histogram that is omitted until it has a value, for one of many series of which most stay empty. */
    public void histogramUnlessEmpty(String name, String help, Labels labels, Histogram histogram) {
        add(Type.HISTOGRAM, name, help, (text, family) -> appendUnlessEmpty(text, family, labels, histogram));
    }

    private static void appendUnlessEmpty(StringBuilder text, String name, Labels labels, Histogram histogram) {
        if (histogram.count() > 0) {
            histogram.append(text, name, labels);
        }
    }

    /** Adds histograms that come and go. An empty one is omitted. */
    public void histograms(String name, String help, Supplier<Map<Labels, Histogram>> present) {
        add(
                Type.HISTOGRAM,
                name,
                help,
                (text, family) -> present.get()
                        .forEach((labels, histogram) -> appendUnlessEmpty(text, family, labels, histogram)));
    }

    private static Series number(Labels labels, DoubleSupplier value) {
        return (text, name) -> {
            double now = value.getAsDouble();
            if (!Double.isNaN(now)) {
                line(text, name, labels, number(now));
            }
        };
    }

    private synchronized void add(Type type, String name, String help, Series series) {
        Family family = families.computeIfAbsent(name, unknown -> new Family(type, help, new ArrayList<>()));
        if (family.type != type) {
            throw new IllegalArgumentException(name + " is a " + family.type + " and not a " + type);
        }
        family.series.add(series);
    }

    /** The current values of all metrics. */
    public synchronized String text() {
        StringBuilder text = new StringBuilder();
        families.forEach((name, family) -> {
            text.append("# HELP ").append(name).append(' ').append(family.help).append('\n');
            text.append("# TYPE ").append(name).append(' ');
            text.append(family.type.name().toLowerCase(Locale.ROOT)).append('\n');
            family.series.forEach(series -> series.append(text, name));
        });
        return text.toString();
    }

    static void line(StringBuilder text, String name, Labels labels, String value) {
        text.append(name);
        if (!labels.text().isEmpty()) {
            text.append('{').append(labels.text()).append('}');
        }
        text.append(' ').append(value).append('\n');
    }

    /** Formats a number without the digits of rounding errors: bucket bounds are part of a series' identity. */
    static String number(double value) {
        if (value == Math.rint(value) && Math.abs(value) < 1e15) {
            return Long.toString((long) value);
        }
        return Double.isInfinite(value)
                ? (value > 0 ? "+Inf" : "-Inf")
                : new BigDecimal(value, new MathContext(12))
                        .stripTrailingZeros()
                        .toPlainString();
    }
}
