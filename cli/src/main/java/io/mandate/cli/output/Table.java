package io.mandate.cli.output;

import java.util.ArrayList;
import java.util.List;

/** Rows under headings, each column as wide as its widest cell. */
public final class Table {
    private Table() {}

    /** The lines for standard output, where the headings may be bold. */
    public static List<String> lines(List<String> headings, List<List<String>> rows) {
        List<String> lines = new ArrayList<>(plain(headings, rows));
        lines.set(0, Terminal.OUTPUT.paint(Terminal.Style.BOLD, lines.getFirst()));
        return lines;
    }

    /** The lines without any style. */
    public static List<String> plain(List<String> headings, List<List<String>> rows) {
        return plain(headings, rows, 2);
    }

    /** The lines without any style, with so many spaces between columns. */
    public static List<String> plain(List<String> headings, List<List<String>> rows, int gap) {
        List<List<String>> all = new ArrayList<>(rows);
        all.add(0, headings);
        int[] widths = new int[headings.size()];
        for (List<String> row : all) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        return all.stream().map(row -> line(row, widths, gap)).toList();
    }

    private static String line(List<String> row, int[] widths, int gap) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < widths.length - 1; i++) {
            line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length() + gap));
        }
        return line.append(row.get(widths.length - 1)).toString();
    }

    /** Formats a size in B, kB or MB. It has at most four digits for sizes below 10 GB. */
    public static String bytes(long count) {
        if (count < 10_000) {
            return count + " B";
        }
        return count < 10_000_000 ? count / 1000 + " kB" : count / 1_000_000 + " MB";
    }
}
