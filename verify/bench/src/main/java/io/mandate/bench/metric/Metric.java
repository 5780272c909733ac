package io.mandate.bench.metric;

import java.util.Locale;

/**
 * One line of the table.
 *
 * @param benchmark the benchmark that produces it
 * @param work the load, such as {@code CAS, 64 outstanding}
 * @param quantity the measured quantity, such as {@code p99}
 * @param unit of every sample
 */
public record Metric(Benchmark benchmark, String work, String quantity, String unit) {

    /** A stable name for programs, made from the texts. */
    public String id() {
        return (work + " " + quantity).toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    }
}
