package io.mandate.verify.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table for a page or a terminal. A number is shown as a whole one, and a stream stands for several cells. */
public final class Table {
    private final List<List<String>> lines = new ArrayList<>();

    public Table(Object... titles) {
        lines.add(cells(titles));
    }

    public void row(Object... cells) {
        lines.add(cells(cells));
    }

    private static List<String> cells(Object... cells) {
        return Stream.of(cells)
                .<Object>flatMap(cell -> cell instanceof Stream<?> several ? several : Stream.of(cell))
                .map(cell -> cell instanceof Number number
                        ? String.format(Locale.ROOT, "%,d", number.longValue())
                        : cell.toString())
                .toList();
    }

    public boolean isEmpty() {
        return lines.size() == 1;
    }

    /** Returns the table in Markdown, with a line break after each row. */
    public String markdown() {
        return markdown("---|");
    }

    /** As {@link #markdown()}, with all columns but the first aligned to the right. */
    public String markdownOfFigures() {
        return markdown("--:|");
    }

    private String markdown(String alignment) {
        List<String> rows = lines.stream()
                .map(cells -> "| " + String.join(" | ", cells) + " |\n")
                .collect(Collectors.toCollection(ArrayList::new));
        rows.add(1, "|---|" + alignment.repeat(lines.get(0).size() - 1) + "\n");
        return String.join("", rows);
    }

    /** Returns the table for a terminal, with columns that are padded with spaces. */
    public String text() {
        int[] widths = new int[lines.get(0).size()];
        for (List<String> cells : lines) {
            for (int i = 0; i < cells.size(); i++) {
                widths[i] = Math.max(widths[i], cells.get(i).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> cells : lines) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < cells.size(); i++) {
                line.append(cells.get(i))
                        .append(" ".repeat(widths[i] - cells.get(i).length() + 2));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
