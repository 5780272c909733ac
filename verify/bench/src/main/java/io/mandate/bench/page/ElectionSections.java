package io.mandate.bench.page;

import static io.mandate.bench.page.Cells.bounded;
import static io.mandate.bench.page.Cells.spread;
import static io.mandate.bench.page.Cells.tenths;
import static io.mandate.verify.report.Series.show;

import io.mandate.verify.report.Plot;
import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.util.List;
import java.util.stream.Stream;

/** The sections of the page on elections: how soon a leader is replaced, and what it costs to keep one. */
final class ElectionSections {

    private static final List<String> LIBRARIES = List.of(
            "Mandate with early take-over on Mandate",
            "Mandate with early take-over on PostgreSQL",
            "Mandate on Mandate",
            "Mandate on PostgreSQL",
            "Curator on ZooKeeper",
            "ShedLock on PostgreSQL",
            "fabric8 on Kubernetes",
            "jetcd on etcd",
            "advisory lock on PostgreSQL");

    private ElectionSections() {}

    static Section leaderless(Findings found) {
        Table table = new Table("library and store", Stream.of(Ending.values()).map(ending -> ending.title));
        for (String library : LIBRARIES) {
            table.row(
                    library,
                    Stream.of(Ending.values())
                            .map(ending ->
                                    bounded(spread(found.series(library, ending.title), "ms"), Ending.MILLIS_MAX)));
        }
        Plot plot = new Plot("Milliseconds without a leader at a TTL of 10 s: each sample, and the median", List.of());
        for (Ending ending : Ending.values()) {
            plot.heading(ending.title);
            for (String library : LIBRARIES) {
                Series series = found.series(library, ending.title);
                plot.add(
                        library,
                        series,
                        bounded(show(series.median(), "ms"), Ending.MILLIS_MAX),
                        library.startsWith("Mandate"));
            }
        }
        return new Section(table, plot);
    }

    static Section shortTtl(Findings found) {
        Table table = new Table("database", "TTL", "statements a second", "terms lost: idle", "busy", "overloaded");
        for (String database : List.of("PostgreSQL", "MySQL")) {
            for (int ttlMillis : List.of(500, 1_000)) {
                table.row(
                        database,
                        show(ttlMillis, "ms"),
                        Stream.of("statements", "idle", "busy", "overloaded")
                                .map(quantity -> tenths(found.series(database + ", " + ttlMillis, quantity))));
            }
        }
        return new Section(table);
    }
}
