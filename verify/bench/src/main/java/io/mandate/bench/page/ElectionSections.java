package io.mandate.bench.page;

import static io.mandate.bench.page.Cells.bounded;
import static io.mandate.bench.page.Cells.spread;
import static io.mandate.bench.page.Cells.tenths;
import static io.mandate.verify.report.Series.show;

import io.mandate.verify.report.Plot;
import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The sections of the page on elections: how soon a leader is replaced, and what it costs to keep one. */
final class ElectionSections {
    private static final List<String> STORES = List.of("Mandate", "PostgreSQL");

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

    static Section footprint(Findings found) {
        Table table = new Table("what is counted", "ShedLock", "Mandate");
        BiConsumer<String, String> row = (label, quantity) ->
                table.row(label, Stream.of("shedlock", "mandate").map(side -> tenths(found.series(side, quantity))));
        row.accept("connections beside the pool, each", "connections");
        row.accept("threads, each", "threads");
        row.accept("timer threads of the JDK and the driver, each", "timers");
        row.accept("statements a second, all three", "statements");
        row.accept("statements of a locked call: 200 in a row", "calls in a row");
        row.accept("the same: one every 2 s, on the leader", "calls of the leader");
        row.accept("the same: one every 2 s, on a follower", "calls of a follower");
        row.accept("ms of CPU time a second: the leader", "cpu 0");
        row.accept("the same: the next candidate", "cpu 1");
        row.accept("the same: the third", "cpu 2");
        BiConsumer<String, String> handOver =
                (label, quantity) -> table.row(label, "n/a", spread(found.series("mandate", quantity), ""));
        handOver.accept("ms of an orderly hand-over in an idle queue", "first");
        handOver.accept("the same: a second one 0.5 s later", "second-later");
        handOver.accept("the same: a second one at once", "second-at-once");
        handOver.accept("the same: a second one at once, in a new queue", "second-of-new-queue");
        return new Section(table);
    }

    static Section supervisor(Findings found) {
        Table table = new Table(
                "store",
                "killed: command gone",
                "killed: successor runs",
                "hand-over: successor runs",
                "releasing JVM, resident");
        for (String store : List.of("Mandate", "PostgreSQL", "etcd")) {
            table.row(
                    store,
                    Stream.of("killed, gone", "killed, next", "stopped, next")
                            .map(time -> spread(found.series(store, time), "ms")),
                    show(found.series(store, "resident").median(), "MB"));
        }
        return new Section(table);
    }

    static Section resets(Findings found) {
        return living(found, "control", "ms", "resets", "deposed leaders");
    }

    static Section endurance(Findings found) {
        return living(
                found,
                "restart",
                "s",
                "minutes",
                "abrupt stops",
                "orderly stops",
                "writes",
                "failed writes",
                "deposed leaders");
    }

    private static Section living(Findings found, String time, String unit, String... counts) {
        Table table = new Table("store", STORES.stream());
        for (String count : counts) {
            table.row(
                    count,
                    STORES.stream().map(store -> show(found.series(store, count).median(), "")));
        }
        table.row(time, STORES.stream().map(store -> spread(found.series(store, time), unit)));
        return new Section(table);
    }
}
