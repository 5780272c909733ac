package io.mandate.bench.page;

import static io.mandate.bench.page.Cells.spread;
import static io.mandate.bench.page.Cells.tenths;

import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** The sections of the page on scheduled jobs. */
final class JobSections {
    private static final List<String> LIBRARIES = List.of("db-scheduler", "ShedLock", "Mandate");

    private final Findings found;
    private final Table table = new Table("what is measured", "jobs", "instances", LIBRARIES.stream());

    private JobSections(Findings found) {
        this.found = found;
    }

    static Section besidePeers(Findings found) {
        JobSections section = new JobSections(found);
        section.rows("idle leader: ms of CPU time a second", "leader", Cells::tenths);
        section.warmRow("leader");
        section.rows("idle follower: ms of CPU time a second", "follower", Cells::tenths);
        section.rows("idle instances: statements a second", "idle statements", Cells::tenths);
        section.rows("empty run: statements", "run statements", Cells::tenths);
        section.rows("empty run: ms of CPU time", "run", Cells::tenths);
        section.warmRow("run");
        section.rows("kill in a run: ms until a commit", "kill", kills -> spread(kills, ""));
        Series bare = found.series("a bare pool", "idle");
        if (!bare.values().isEmpty()) {
            found.note("A JVM that has only a pool takes " + tenths(bare) + " ms of CPU time a second.");
        }
        return new Section(section.table);
    }

    static Section defaultFailover(Findings found) {
        Table table = new Table("library", "seconds from the kill until a commit");
        for (String library : List.of("db-scheduler", "Mandate")) {
            List<Double> seconds = found.series(library + ", 10, 3", "kill").values().stream()
                    .map(millis -> millis / 1_000)
                    .toList();
            table.row(library, spread(new Series(seconds), ""));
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

    private void warmRow(String quantity) {
        table.row(
                "the same in warm JVMs",
                10,
                3,
                LIBRARIES.stream().map(library -> tenths(found.series(library + ", 10, 3, warm", quantity))));
    }

    private void rows(String label, String quantity, Function<Series, String> cell) {
        for (int jobs : List.of(10, 300)) {
            for (int instances : List.of(3, 30)) {
                Stream<String> cells = LIBRARIES.stream()
                        .map(library -> cell.apply(found.series(library + ", " + jobs + ", " + instances, quantity)));
                table.row(jobs == 10 && instances == 3 ? label : "", jobs, instances, cells);
            }
        }
    }
}
