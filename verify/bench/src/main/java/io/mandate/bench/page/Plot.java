package io.mandate.bench.page;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** An SVG with one row for each series, on a logarithmic axis: a dot for each sample, and a mark at the median. */
final class Plot {
    private static final int LEFT = 320;
    private static final int AXIS = 360;
    private static final int WIDTH = 780;
    private static final int ROW = 21;

    /** A heading has no samples. */
    private record Row(String label, Series series, String value, boolean marked) {}

    private final List<Row> rows = new ArrayList<>();
    private final String title;

    Plot(String title) {
        this.title = title;
    }

    void heading(String text) {
        rows.add(new Row(text, new Series(List.of()), "", false));
    }

    void add(String label, Series series, String value, boolean marked) {
        if (series.at(0) > 0 && Double.isFinite(series.at(100))) {
            rows.add(new Row(label, series, value, marked));
        }
    }

    /** Returns the Markdown that shows it. Without samples there is neither that nor a file. */
    String write(Path docs, String name) throws IOException {
        String link = "images/performance-" + name + ".svg";
        Series all = new Series(
                rows.stream().flatMap(row -> row.series.values().stream()).toList());
        if (all.values().isEmpty()) {
            Files.deleteIfExists(docs.resolve(link));
            return "";
        }
        int low = (int) Math.floor(Math.log10(all.at(0)));
        Files.writeString(docs.resolve(link), draw(low, Math.max(low + 1, Math.log10(all.at(100)) + 0.1)));
        return "![" + title + "](" + link + ")";
    }

    private String draw(int low, double high) {
        int bottom = 55 + ROW * rows.size();
        Function<Double, Long> x = value -> Math.round(LEFT + AXIS * (Math.log10(value) - low) / (high - low));
        List<String> svg = new ArrayList<>();
        svg.add("<svg xmlns='http://www.w3.org/2000/svg' width='%1$s' height='%2$s' viewBox='0 0 %1$s %2$s'"
                .formatted(WIDTH, bottom + 28));
        svg.add("font-family='sans-serif' font-size='12'><rect width='100%' height='100%' fill='white'/>");
        svg.add(text(12, 22, "font-size='14' font-weight='bold'", title));
        for (int power = low; power <= high; power++) {
            long at = x.apply(Math.pow(10, power));
            svg.add("<path d='M%s 52V%s' stroke='#ddd'/>".formatted(at, bottom));
            for (int y : List.of(46, bottom + 16)) {
                svg.add(text(at, y, "text-anchor='middle' fill='#555'", Series.show(Math.pow(10, power), "")));
            }
        }
        int y = 44;
        for (Row row : rows) {
            y += ROW;
            if (row.series.values().isEmpty()) {
                svg.add(text(12, y + 4, "font-weight='bold'", row.label));
                continue;
            }
            String colour = row.marked ? "#0969da" : "#57606a";
            svg.add(text(22, y + 4, "", row.label));
            svg.add("<path d='M%s %sh%s' stroke='#eee'/>".formatted(LEFT, y, AXIS));
            for (double value : row.series.values()) {
                svg.add("<circle cx='%s' cy='%s' r='4' fill='%s' opacity='0.4'/>".formatted(x.apply(value), y, colour));
            }
            svg.add("<path d='M%s %sv16' stroke='%s' stroke-width='2'/>"
                    .formatted(x.apply(row.series.median()), y - 8, colour));
            svg.add(text(WIDTH - 12, y + 4, "text-anchor='end'", row.value));
        }
        return String.join("\n", svg) + "\n</svg>\n";
    }

    private static String text(long x, int y, String style, String text) {
        return "<text x='%s' y='%s' %s>%s</text>".formatted(x, y, style, text);
    }
}
