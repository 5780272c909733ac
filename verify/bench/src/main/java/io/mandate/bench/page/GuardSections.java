package io.mandate.bench.page;

import static io.mandate.bench.page.Cells.bounded;
import static io.mandate.bench.page.Cells.paired;
import static io.mandate.bench.page.Cells.spread;
import static io.mandate.verify.report.Series.show;

import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.util.List;
import java.util.stream.IntStream;

/** The sections of the page on guarded writes. */
final class GuardSections {
    /** Single writes vary too much for their extremes to say anything, so they are compared in blocks. */
    private static final int WRITES_PER_BLOCK = 100;

    private GuardSections() {}

    static Section firstWrite(Findings found) {
        Table table =
                new Table("setting", "fault", "samples", "deposed", "term begins", "write commits", "failed writes");
        for (TakeOver setting : TakeOver.values()) {
            for (Ending ending : List.of(Ending.KILL, Ending.HOST_LOST)) {
                String subject = setting.title + ", " + ending.title;
                Series commits = found.series(subject, "commit");
                table.row(
                        setting.title,
                        ending.title,
                        commits.values().size(),
                        found.series(subject, "deposed").values().size(),
                        spread(found.series(subject, "term"), "ms"),
                        bounded(spread(commits, "ms"), TakeOver.MILLIS_MAX),
                        show(found.series(subject, "failed writes").median(), ""));
            }
        }
        return new Section(table);
    }

    static Section enforcement(Findings found) {
        Table table = new Table("write", "added time", "ratio");
        for (String kind : List.of("update", "once", "100 rows", "1 row, partitioned", "100 rows, partitioned")) {
            List<Double> plain = mediansOfBlocks(found.inOrder(kind, "plain"));
            List<Double> enforced = mediansOfBlocks(found.inOrder(kind, "enforced"));
            table.row(
                    kind,
                    paired(plain, enforced, (without, with) -> with - without, "ms"),
                    paired(plain, enforced, (without, with) -> with / without, ""));
        }
        return new Section(table);
    }

    private static List<Double> mediansOfBlocks(List<Double> millis) {
        return IntStream.iterate(0, first -> first < millis.size(), first -> first + WRITES_PER_BLOCK)
                .mapToObj(first -> millis.subList(first, Math.min(first + WRITES_PER_BLOCK, millis.size())))
                .map(block -> new Series(block).median())
                .toList();
    }
}
