package io.mandate.cli.top;

import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Table;
import io.mandate.cli.output.Terminal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The figures of all nodes at one moment. */
public final class Frame {
    /** The minimum column width. It fits usual values, so that columns keep their places from frame to frame. */
    private static final int FIGURE_WIDTH_MIN = 4;

    /** The spaces between columns. With one, a table with node names of nine letters fits into 80 characters. */
    private static final int GAP = 1;

    private final Instant time;
    private final List<NodeFigures> nodes;

    Frame(Instant time, List<NodeFigures> nodes) {
        this.time = time;
        this.nodes = List.copyOf(nodes);
    }

    /** Whether all nodes answer and have a leader. */
    public boolean isWell() {
        return nodes.stream().allMatch(NodeFigures::isWell);
    }

    /** Returns the output for scripts: a line for each node. */
    public List<Fields> fields() {
        return nodes.stream().map(this::fieldsOf).toList();
    }

    private Fields fieldsOf(NodeFigures node) {
        Fields fields = new Fields()
                .with("time", time.truncatedTo(ChronoUnit.MILLIS).toString())
                .with("node", node.name())
                .with("role", node.role())
                .with("groupsLed", Fields.rounded(node.groupsLed(), 0));
        for (Column column : Column.values()) {
            fields.with(column.field, column.of(node, nodes));
        }
        return fields.with("error", node.now().error);
    }

    /** Returns the output for people. Columns that do not fit into the width continue in another table below. */
    public List<String> lines(int width) {
        List<String> lines = new ArrayList<>();
        lines.add(cut(
                nodes.stream().filter(NodeFigures::isWell).count() + " of " + nodes.size() + " nodes serve at "
                        + time.truncatedTo(ChronoUnit.SECONDS) + "; times in ms",
                width));
        List<Column> rest = List.of(Column.values());
        for (boolean first = true; !rest.isEmpty(); first = false) {
            int fitting = rest.size();
            while (fitting > (first ? 0 : 1)
                    && table(first, rest.subList(0, fitting)).stream().anyMatch(line -> line.length() > width)) {
                fitting--;
            }
            List<String> table = table(first, rest.subList(0, fitting));
            for (int i = 0; i < table.size(); i++) {
                lines.add(Terminal.OUTPUT.paint(
                        i == 0 ? Terminal.Style.BOLD : style(nodes.get(i - 1)), cut(table.get(i), width)));
            }
            rest = rest.subList(fitting, rest.size());
        }
        nodes.stream()
                .filter(node -> node.now().error != null)
                .forEach(node -> lines.add(cut(Fields.printable(node.name() + ": " + node.now().error), width)));
        return lines;
    }

    private List<String> table(boolean withRole, List<Column> columns) {
        return Table.plain(
                row("NODE", withRole ? "ROLE     " : null, columns, column -> column.heading),
                nodes.stream()
                        .map(node -> row(
                                Fields.printable(node.name()),
                                withRole ? role(node) : null,
                                columns,
                                column -> Objects.toString(column.of(node, nodes), "-")))
                        .toList(),
                GAP);
    }

    private static List<String> row(
            String name, @Nullable String role, List<Column> columns, Function<Column, String> cell) {
        Stream<String> figures = columns.stream()
                .map(column -> String.format(
                        "%" + Math.max(FIGURE_WIDTH_MIN, column.heading.length()) + "s", cell.apply(column)));
        return Stream.concat(role == null ? Stream.of(name) : Stream.of(name, role), figures)
                .toList();
    }

    private static String role(NodeFigures node) {
        return node.isWell() && node.groups() > 1 && node.groupsLed() > 0
                ? "leads " + (int) node.groupsLed() + "/" + node.groups()
                : node.role();
    }

    private static Terminal.Style style(NodeFigures node) {
        if (!node.isWell()) {
            return Terminal.Style.RED;
        }
        return node.groupsLed() > 0 ? Terminal.Style.GREEN : Terminal.Style.PLAIN;
    }

    private static String cut(String line, int width) {
        return line.substring(0, Math.min(width, line.length()));
    }
}
