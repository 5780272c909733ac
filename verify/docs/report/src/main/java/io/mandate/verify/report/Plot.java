package io.mandate.verify.report;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * An SVG with a labelled row for each thing that was measured, on a logarithmic axis. A row has one or several series,
 * one below the other: a dot for each sample, and a mark at the median.
 */
public final class Plot {
    /** People who confuse red and green can tell these apart (Okabe and Ito). */
    private static final List<String> COLOURS =
            List.of("#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#000000", "#999999");

    private static final int LEFT = 320;
    private static final int AXIS = 360;
    private static final int WIDTH = 780;
    private static final int ROW = 21;

    /** The distance between the series of one row. */
    private static final int LANE = 8;

    /** A heading has no series. */
    private record Row(String label, List<Series> series, List<String> colours, String value) {
        int height() {
            return ROW + LANE * Math.max(0, series.size() - 1);
        }
    }

    private final List<Row> rows = new ArrayList<>();
    private final String title;
    private final List<String> legend;

    /** The legend names the series of each row, if rows have several. */
    public Plot(String title, List<String> legend) {
        this.title = title;
        this.legend = legend;
    }

    public void heading(String text) {
        rows.add(new Row(text, List.of(), List.of(), ""));
    }

    /** Adds a row of one series, unless the axis has no place for its samples. A marked row stands out. */
    public void add(String label, Series series, String value, boolean marked) {
        if (series.at(0) > 0 && Double.isFinite(series.at(100))) {
            rows.add(new Row(label, List.of(series), List.of(marked ? "#0969da" : "#57606a"), value));
        }
    }

    /** Adds a row with a series of positive samples for each name of the legend. */
    public void add(String label, List<Series> series) {
        rows.add(new Row(label, series, COLOURS, ""));
    }

    public String title() {
        return title;
    }

    public boolean isEmpty() {
        return samples().values().isEmpty();
    }

    private Series samples() {
        return new Series(rows.stream()
                .flatMap(row -> row.series.stream())
                .flatMap(series -> series.values().stream())
                .toList());
    }

    public String svg() {
        int low = isEmpty() ? 0 : (int) Math.floor(Math.log10(samples().at(0)));
        double high = isEmpty() ? 1 : Math.max(low + 1, Math.log10(samples().at(100)) + 0.1);
        int bottom = 55 + rows.stream().mapToInt(Row::height).sum();
        Function<Double, Long> x = value -> Math.round(LEFT + AXIS * (Math.log10(value) - low) / (high - low));
        List<String> svg = new ArrayList<>();
        svg.add("<svg xmlns='http://www.w3.org/2000/svg' width='%1$s' height='%2$s' viewBox='0 0 %1$s %2$s'"
                .formatted(WIDTH, bottom + 28 + (legend.isEmpty() ? 0 : ROW)));
        svg.add("font-family='sans-serif' font-size='12'><rect width='100%' height='100%' fill='white'/>");
        svg.add(text(12, 22, "font-size='14' font-weight='bold'", title));
        for (int power = low; power <= high; power++) {
            long at = x.apply(Math.pow(10, power));
            svg.add("<path d='M%s 52V%s' stroke='#ddd'/>".formatted(at, bottom));
            for (int y : List.of(46, bottom + 16)) {
                svg.add(text(at, y, "text-anchor='middle' fill='#555'", Series.show(Math.pow(10, power), "")));
            }
        }
        int y = 44 + ROW;
        for (Row row : rows) {
            draw(row, y, x, svg);
            y += row.height();
        }
        for (int i = 0; i < legend.size(); i++) {
            svg.add(text(12 + 95L * i, bottom + 16 + ROW, "fill='" + COLOURS.get(i) + "'", "● " + legend.get(i)));
        }
        return String.join("\n", svg) + "\n</svg>\n";
    }

    private static void draw(Row row, int top, Function<Double, Long> x, List<String> svg) {
        if (row.series.isEmpty()) {
            svg.add(text(12, top + 4, "font-weight='bold'", row.label));
            return;
        }
        int middle = top + (row.height() - ROW) / 2;
        int mark = row.series.size() == 1 ? 2 * LANE : LANE;
        svg.add(text(22, middle + 4, "", row.label));
        for (int lane = 0; lane < row.series.size(); lane++) {
            Series series = row.series.get(lane);
            String colour = row.colours.get(lane);
            int y = top + LANE * lane;
            svg.add("<path d='M%s %sh%s' stroke='#eee'/>".formatted(LEFT, y, AXIS));
            for (double value : series.values()) {
                svg.add("<circle cx='%s' cy='%s' r='4' fill='%s' opacity='0.4'/>".formatted(x.apply(value), y, colour));
            }
            if (!series.values().isEmpty()) {
                svg.add("<path d='M%s %sv%s' stroke='%s' stroke-width='2'/>"
                        .formatted(x.apply(series.median()), y - mark / 2, mark, colour));
            }
        }
        svg.add(text(WIDTH - 12, middle + 4, "text-anchor='end'", row.value));
    }

    private static String text(long x, int y, String style, String text) {
        return "<text x='%s' y='%s' %s>%s</text>".formatted(x, y, style, text);
    }
}
