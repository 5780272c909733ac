package io.mandate.bench.page;

import java.util.List;
import java.util.Locale;

/** Samples in ascending order. What is computed from none is NaN, which is shown as not measured. */
record Series(List<Double> values) {
    static final String MISSING = "not measured";

    Series {
        values = values.stream().sorted().toList();
    }

    /** By nearest rank. */
    double at(int percent) {
        return values.isEmpty() ? Double.NaN : values.get(Math.max(0, (percent * values.size() + 99) / 100 - 1));
    }

    double median() {
        return values.isEmpty() ? Double.NaN : (at(50) + values.get(values.size() / 2)) / 2;
    }

    /** The median, the 99th percentile and the number of the samples. */
    String summary(String unit) {
        return values.isEmpty() ? MISSING : show(median(), "") + "; " + show(at(99), unit) + " (" + values.size() + ")";
    }

    static String show(double value, String unit) {
        if (!Double.isFinite(value)) {
            return MISSING;
        }
        int decimals = value >= 20 || value == Math.rint(value) ? 0 : value >= 2 ? 1 : value >= 0.1 ? 2 : 3;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value)
                + (unit.isEmpty() || unit.startsWith("/") ? "" : " ")
                + unit;
    }
}
