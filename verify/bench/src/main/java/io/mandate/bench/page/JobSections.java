package io.mandate.bench.page;

import static io.mandate.bench.page.Cells.spread;
import static io.mandate.bench.page.Cells.tenths;

import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The section of the page on scheduled jobs. */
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
        section.rows("idle follower: the same", "follower", Cells::tenths);
        section.rows("idle instances: statements a second", "idle statements", Cells::tenths);
        section.rows("empty run: statements", "run statements", Cells::tenths);
        section.rows("empty run: ms of CPU time", "run", Cells::tenths);
        section.rows("kill in a run: ms until a commit", "kill", kills -> spread(kills, ""));
        Series bare = found.series("a bare pool", "idle");
        if (!bare.values().isEmpty()) {
            found.note("A JVM that has only a pool takes " + tenths(bare) + " ms of CPU time a second.");
        }
        return new Section(section.table);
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
