package io.mandate.verify.nemesis.report;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table in Markdown. */
final class Table {
    private final StringBuilder text = new StringBuilder();
    private int rows;

    Table(Stream<?> titles) {
        List<?> all = titles.toList();
        append(all.stream());
        text.append("|---".repeat(all.size())).append("|\n");
    }

    static Table of(String... titles) {
        return new Table(Stream.of(titles));
    }

    void row(Object... cells) {
        row(Stream.of(cells));
    }

    void row(Stream<?> cells) {
        append(cells);
        rows++;
    }

    private void append(Stream<?> cells) {
        text.append(cells.map(cell -> cell instanceof Number number
                        ? String.format(Locale.ROOT, "%,d", number.longValue())
                        : cell.toString())
                .collect(Collectors.joining(" | ", "| ", " |\n")));
    }

    @Override
    public String toString() {
        return rows == 0 ? "This has not been run." : text.toString().strip();
    }
}
