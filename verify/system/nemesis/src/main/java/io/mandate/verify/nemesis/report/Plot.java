package io.mandate.verify.nemesis.report;

import io.mandate.verify.result.Result;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The recovery times as SVG: a row for each fault, a dot for each time that it struck, and a colour for each run. */
final class Plot {
    /** People who confuse red and green can tell these apart (Okabe and Ito). */
    private static final List<String> COLOURS =
            List.of("#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#000000", "#999999");

    private static final int WIDTH = 860;
    private static final int LEFT = 200;
    private static final int TOP = 44;
    private static final int DECADE = 175;
    private static final int LANE = 6;
    private static final double MILLIS_MIN = 10;
    private static final List<Integer> GRID_MILLIS = List.of(10, 30, 100, 300, 1_000, 3_000, 10_000, 30_000);

    private final StringBuilder svg = new StringBuilder();

    private Plot() {}

    static String of(Map<String, List<Result>> runs) {
        List<String> faults = runs.values().stream()
                .flatMap(Plot::recoveries)
                .map(words -> words[0])
                .distinct()
                .sorted()
                .toList();
        int row = LANE * runs.size() + 10;
        int bottom = TOP + row * faults.size();
        Plot plot = new Plot();
        plot.add("<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\"", WIDTH, bottom + 50);
        plot.add("  font-family=\"sans-serif\" font-size=\"13\">");
        plot.add("<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>");
        plot.axes(faults, row, bottom);
        int lane = 0;
        for (Map.Entry<String, List<Result>> run : runs.entrySet()) {
            int top = TOP + 8 + LANE * lane;
            plot.add("<g fill=\"%s\" fill-opacity=\"0.75\">", COLOURS.get(lane % COLOURS.size()));
            plot.add("<circle cx=\"%d\" cy=\"20\" r=\"5\"/>", 20 + 105 * lane);
            recoveries(run.getValue())
                    .forEach(words -> plot.add(
                            "<circle cx=\"%d\" cy=\"%d\" r=\"3\"/>",
                            x(Long.parseLong(words[1])), top + row * faults.indexOf(words[0])));
            plot.add("</g><text x=\"%d\" y=\"25\">%s</text>", 30 + 105 * lane++, run.getKey());
        }
        return plot.svg + "</svg>\n";
    }

    private static Stream<String[]> recoveries(List<Result> results) {
        return results.stream()
                .flatMap(result -> result.all("recovery").stream())
                .map(line -> line.split(" ", -1));
    }

    private void axes(List<String> faults, int row, int bottom) {
        for (int i = 0; i < faults.size(); i++) {
            if (i % 2 == 0) {
                add("<rect y=\"%d\" width=\"100%%\" height=\"%d\" fill=\"#f2f2f2\"/>", TOP + row * i, row);
            }
            add("<text x=\"10\" y=\"%d\">%s</text>", TOP + row * i + row / 2 + 5, faults.get(i));
        }
        for (int millis : GRID_MILLIS) {
            add("<path d=\"M%d %dV%d\" stroke=\"#ccc\"/>", x(millis), TOP, bottom);
            String label = millis < 1_000 ? millis + " ms" : millis / 1_000 + " s";
            add("<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">%s</text>", x(millis), bottom + 18, label);
        }
        add(
                "<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">longest time without an acknowledged write</text>",
                (LEFT + WIDTH) / 2, bottom + 40);
    }

    /** What is beyond the scale stands at its edge. */
    private static int x(long millis) {
        return Math.min(WIDTH - 5, LEFT + (int) (DECADE * Math.log10(Math.max(1, millis / MILLIS_MIN))));
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
