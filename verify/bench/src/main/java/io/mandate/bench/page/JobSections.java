package io.mandate.bench.page;

import static io.mandate.bench.page.Cells.compared;
import static io.mandate.bench.page.Cells.spread;
import static io.mandate.bench.page.Cells.tenths;

import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.util.List;
import java.util.Locale;

/** The sections of the page on scheduled jobs. */
final class JobSections {
    private static final List<String> OUTBOX_ALONE = List.of(
            "messages a second, with ten times the backlog",
            "messages a second, beside a million dead and future rows",
            "ms from a commit to its call, when idle",
            "polls a second, when idle");

    private JobSections() {}

    static Section outbox(Findings found) {
        Table table = new Table("what is measured", "db-scheduler", "Mandate", "ratio");
        for (String handlers : List.of("return", "write in a transaction")) {
            table.row(
                    "messages a second, if the handlers " + handlers,
                    compared(found.series("db-scheduler", handlers), found.series("Mandate", handlers), ""));
        }
        for (String what : OUTBOX_ALONE) {
            table.row(what, "", spread(found.series("Mandate", what), ""), "");
        }
        return new Section(table);
    }

    static Section billing(Findings found) {
        Table table =
                new Table("library", "fault", "seconds until another instance bills", "billed twice", "not billed");
        for (String library : List.of("JobRunr", "DBOS", "Mandate")) {
            for (String fault : List.of("kill", "freeze")) {
                String subject = library + ", " + fault;
                Series doubled = found.series(subject, "doubled");
                Series takeOvers = found.series(subject, "take-over");
                int without = doubled.values().size() - takeOvers.values().size();
                String seconds = without == 0
                        ? spread(takeOvers, "")
                        : takeOvers.values().isEmpty()
                                ? "none takes over"
                                : spread(takeOvers, "") + "; none in " + without;
                table.row(library, fault, seconds, spread(doubled, ""), spread(found.series(subject, "missing"), ""));
            }
        }
        return new Section(table);
    }

    static Section partitions(Findings found) {
        Table table = new Table("instances", "a slot takes, ms", "share of linear scaling");
        Series alone = found.series("1 instances", "slot");
        for (int instances : List.of(1, 2, 4, 8)) {
            Series slots = found.series(instances + " instances", "slot");
            String share = alone.values().isEmpty() || slots.values().isEmpty()
                    ? "not measured"
                    : String.format(Locale.ROOT, "%.2f", alone.median() / instances / slots.median());
            table.row(instances, spread(slots, ""), share);
        }
        Series few = found.series("16 partitions", "idle statements");
        if (!few.values().isEmpty()) {
            found.note("Three idle instances together send " + tenths(few) + " statements a second with 16 partitions,"
                    + " and " + tenths(found.series("256 partitions", "idle statements")) + " with 256.");
        }
        return new Section(table);
    }
}
