package io.mandate.bench.page;

import static io.mandate.verify.report.Series.show;

import io.mandate.verify.report.Series;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats samples for the cells of the page's tables. */
final class Cells {
    private Cells() {}

    /** The median, followed by the lowest and the highest sample if these differ: {@code 25 ms (21–40)}. */
    static String spread(Series series, String unit) {
        String lowest = show(series.at(0), "");
        String highest = show(series.at(100), "");
        return show(series.median(), unit) + (lowest.equals(highest) ? "" : " (" + lowest + "–" + highest + ")");
    }

    /** Three cells: the two series, and the ratio of their medians. */
    static Stream<String> compared(Series base, Series other, String unit) {
        return Stream.of(spread(base, unit), spread(other, unit), show(other.median() / base.median(), ""));
    }

    /**
     * Compares the two samples of each round, and shows the spread of the outcomes. If one side has lost a sample, the
     * rounds cannot be matched, and the medians are compared.
     */
    static String paired(List<Double> base, List<Double> other, DoubleBinaryOperator comparison, String unit) {
        if (base.size() != other.size()) {
            return show(comparison.applyAsDouble(new Series(base).median(), new Series(other).median()), unit);
        }
        List<Double> outcomes = IntStream.range(0, base.size())
                .mapToObj(round -> comparison.applyAsDouble(base.get(round), other.get(round)))
                .filter(Double::isFinite)
                .toList();
        return spread(new Series(outcomes), unit);
    }

    /** Marks the times at which a measurement was cut off as lower bounds. */
    static String bounded(String figures, long millisMax) {
        String bound = show((double) millisMax, "");
        return figures.replace(bound, "≥ " + bound);
    }

    /** The median, rounded to tenths. */
    static String tenths(Series series) {
        return show(Math.rint(series.median() * 10) / 10, "");
    }
}
