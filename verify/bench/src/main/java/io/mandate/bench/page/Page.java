package io.mandate.bench.page;

import static io.mandate.verify.report.Series.show;

import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.verify.report.Plot;
import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import io.mandate.verify.report.Template;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fills each place of the resource {@code performance.template} with a table, its plot and its notes. A place whose
 * parts have no results keeps what the earlier page has there.
 */
final class Page {
    private static final List<String> PARTS = List.of(
            "mandate",
            "postgresql",
            "zookeeper",
            "kubernetes",
            "etcd",
            "first-write",
            "short-ttl",
            "write-cost",
            "enforcement",
            "footprint",
            "run",
            "resets",
            "store",
            "tls",
            "groups",
            "four-cores",
            "growth",
            "endurance");
    private static final List<String> STORES = List.of("Mandate", "PostgreSQL");

    /** The store, in lower case, is the name of the part. */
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

    private interface Section {
        String markdown() throws IOException;
    }

    private record Line(String label, Metric metric) {}

    private static final List<Line> WRITES = List.of(
            new Line("CAS, 1 outstanding: p50", Metrics.CAS_1.p50()),
            new Line("CAS, 64 outstanding", Metrics.CAS_64.throughput()),
            new Line("CAS, 64 outstanding: p99", Metrics.CAS_64.p99()),
            new Line("CAS, 64 outstanding: CPU time per 1,000", Metrics.CAS_64.serverCpu()),
            new Line("CAS, 256 outstanding", Metrics.CAS_256.throughput()),
            new Line("CAS, 256 outstanding: CPU time per 1,000", Metrics.CAS_256.serverCpu()));
    private static final List<Line> OTHERS = List.of(
            new Line("CAS, 64 outstanding, in the first 10 s", Metrics.COLD.throughput()),
            new Line("CAS, 64 outstanding, in the first 10 s: p99", Metrics.COLD.p99()),
            new Line("linearizable reads, 64 outstanding", Metrics.READ_64.throughput()),
            new Line("lease grants, 64 outstanding", Metrics.GRANT_64.throughput()),
            new Line("lease renewals through followers", Metrics.RENEW.throughput()),
            new Line("an event reaches 1,000 watchers", Metrics.FANOUT_LAST),
            new Line("CPU use of an idle node", Metrics.IDLE_CPU),
            new Line("hand-over with 128 candidates: p50", Metrics.HANDOVER_MEDIAN),
            new Line("hand-over with 128 candidates: p99", Metrics.HANDOVER_HIGH),
            new Line("Raft leader killed, until a write succeeds", Metrics.FAILOVER),
            new Line("start of three nodes, until the first write", Metrics.START),
            new Line("resident memory of a new node", Metrics.RSS_STARTED),
            new Line("resident memory after 300,000 writes", Metrics.RSS_WRITTEN),
            new Line("resident memory after their compaction", Metrics.RSS_COMPACTED));

    private final Map<String, Findings> parts = new LinkedHashMap<>();
    private final Path docs;
    private final Template template = Template.of(Page.class, "/performance.template");
    private final EarlierPage earlier;
    private final Map<String, String> places = new HashMap<>();

    /** The parts whose figures are those of the earlier page. */
    private final Set<String> kept = new HashSet<>();

    private Page(Path results, Path docs) throws IOException {
        this.docs = docs;
        this.earlier = EarlierPage.read(docs.resolve("performance.md"));
        for (String part : PARTS) {
            parts.put(part, Findings.read(results.resolve(part + ".json")));
        }
    }

    /** The arguments are the directory of the results, and that of the page */
    public static void main(String... arguments) throws IOException {
        new Page(Path.of(arguments[0]), Path.of(arguments[1])).write();
    }

    private void write() throws IOException {
        Files.createDirectories(docs.resolve("images"));
        fill("leaderless", this::leaderless, "mandate", "postgresql", "zookeeper", "kubernetes", "etcd");
        fill("first-write", this::firstWrite, "first-write");
        fill("short-ttl", this::shortTtl, "short-ttl");
        fill("write-cost", this::writeCost, "write-cost");
        fill("enforcement", this::enforcement, "enforcement");
        fill("footprint", this::footprint, "footprint");
        fill("run", this::run, "run");
        fill("resets", () -> living("resets", "control", "ms", "resets", "deposed leaders"), "resets");
        fill("endurance", this::endurance, "endurance");
        fill("store", this::store, "store");
        fill("tls", this::tls, "tls");
        fill("groups", this::groups, "groups");
        fill("four-cores", this::fourCores, "four-cores");
        fill("growth", this::growth, "growth");
        places.put("runs", runs());
        Files.writeString(docs.resolve("performance.md"), template.fill(places));
    }

    private void fill(String place, Section section, String... names) throws IOException {
        Optional<String> before = earlier.place(template, place);
        if (before.isPresent() && Stream.of(names).allMatch(name -> part(name).isEmpty())) {
            places.put(place, before.get());
            kept.addAll(List.of(names));
        } else {
            places.put(place, section.markdown());
        }
    }

    /** Writes the plot, and returns the Markdown that shows it. Without samples there is neither that nor a file. */
    private String image(Plot plot, String name) throws IOException {
        String link = "images/performance-" + name + ".svg";
        if (plot.isEmpty()) {
            Files.deleteIfExists(docs.resolve(link));
            return "";
        }
        Files.writeString(docs.resolve(link), plot.svg());
        return "![" + plot.title() + "](" + link + ")";
    }

    private Findings part(String name) {
        return parts.getOrDefault(name, new Findings());
    }

    private Series leaderless(String library, Ending ending) {
        return part(library.substring(library.lastIndexOf(' ') + 1).toLowerCase(Locale.ROOT))
                .series(library, ending.title);
    }

    private String leaderless() throws IOException {
        Table table = new Table("library and store", Stream.of(Ending.values()).map(ending -> ending.title));
        for (String library : LIBRARIES) {
            table.row(
                    library,
                    Stream.of(Ending.values())
                            .map(ending ->
                                    bounded(show(leaderless(library, ending).median(), "ms"))));
        }
        Plot plot = new Plot("Milliseconds without a leader at a TTL of 10 s: each sample, and the median", List.of());
        for (Ending ending : Ending.values()) {
            plot.heading(ending.title);
            for (String library : LIBRARIES) {
                Series series = leaderless(library, ending);
                plot.add(library, series, bounded(show(series.median(), "ms")), library.startsWith("Mandate"));
            }
        }
        return table.markdownOfFigures()
                + notes("mandate", "postgresql", "zookeeper", "kubernetes", "etcd")
                + image(plot, "leaderless");
    }

    private static String bounded(String figures) {
        return bounded(figures, Ending.MILLIS_MAX);
    }

    private static String bounded(String figures, long millisMax) {
        String bound = show((double) millisMax, "");
        return figures.replace(bound, "≥ " + bound);
    }

    private String firstWrite() {
        Table table = new Table(
                "setting", "fault", "samples", "deposed", "term begins", "write commits", "worst", "failed writes");
        Findings found = part("first-write");
        for (TakeOver setting : TakeOver.values()) {
            for (Ending ending : List.of(Ending.KILL, Ending.HOST_LOST)) {
                String subject = setting.title(found) + ", " + ending.title;
                Series commits = found.series(subject, "commit");
                table.row(
                        setting.title(found),
                        ending.title,
                        commits.values().size(),
                        found.series(subject, "deposed").values().size(),
                        show(found.series(subject, "term").median(), "ms"),
                        bounded(show(commits.median(), "ms"), TakeOver.MILLIS_MAX),
                        bounded(show(commits.at(100), "ms"), TakeOver.MILLIS_MAX),
                        show(found.series(subject, "failed writes").median(), ""));
            }
        }
        return table.markdownOfFigures() + notes("first-write");
    }

    private String shortTtl() {
        Table table = new Table("database", "TTL", "statements a second", "terms lost: idle", "busy", "overloaded");
        for (String database : List.of("PostgreSQL", "MySQL")) {
            for (int ttlMillis : List.of(500, 1_000)) {
                table.row(
                        database,
                        show(ttlMillis, "ms"),
                        Stream.of("statements", "idle", "busy", "overloaded")
                                .map(quantity ->
                                        tenths(part("short-ttl").series(database + ", " + ttlMillis, quantity))));
            }
        }
        return table.markdownOfFigures();
    }

    private String writeCost() {
        Findings found = part("write-cost");
        Table table = new Table("database", "write", found.fact("release").orElse("release"), "this build", "ratio");
        for (String server : List.of("PostgreSQL", "PostgreSQL without fsync", "MariaDB")) {
            for (String kind : List.of("update", "once", "enter")) {
                String subject = server + ", " + kind;
                table.row(
                        server,
                        "`" + kind + "`",
                        compared(found.series(subject, "released"), found.series(subject, "present"), "ms"));
            }
        }
        return table.markdownOfFigures();
    }

    private String enforcement() {
        Findings found = part("enforcement");
        Table table = new Table("database", "write", "not enforced", "enforced", "ratio");
        for (String server : List.of("PostgreSQL", "PostgreSQL without fsync")) {
            for (String kind : List.of("update", "once", "100 rows", "1 row, partitioned", "100 rows, partitioned")) {
                String subject = server + ", " + kind;
                table.row(
                        server,
                        kind,
                        compared(found.series(subject, "plain"), found.series(subject, "enforced"), "ms"));
            }
        }
        return table.markdownOfFigures();
    }

    private String footprint() {
        Findings found = part("footprint");
        Table table =
                new Table("what is counted", "ShedLock", found.fact("release").orElse("release"), "this build");
        BiConsumer<String, String> row = (label, quantity) -> table.row(
                label, Stream.of("shedlock", "released", "present").map(side -> tenths(found.series(side, quantity))));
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
        row.accept("ms of an orderly hand-over in an idle queue", "first");
        row.accept("the same: a second one 0.5 s later", "second-later");
        row.accept("the same: a second one at once", "second-at-once");
        row.accept("the same: a second one at once, in a new queue", "second-of-new-queue");
        return table.markdownOfFigures();
    }

    private static String tenths(Series series) {
        return show(Math.rint(series.median() * 10) / 10, "");
    }

    private String endurance() {
        return living(
                "endurance",
                "restart",
                "s",
                "minutes",
                "abrupt stops",
                "orderly stops",
                "writes",
                "failed writes",
                "deposed leaders");
    }

    private String run() {
        Table table = new Table(
                "store",
                "killed: command gone",
                "killed: successor runs",
                "hand-over: successor runs",
                "releasing JVM, resident");
        Findings run = part("run");
        for (String store : List.of("Mandate", "PostgreSQL", "etcd")) {
            table.row(
                    store,
                    Stream.of("killed, gone", "killed, next", "stopped, next")
                            .map(time -> show(run.series(store, time).median(), "ms")),
                    show(run.series(store, "resident").median(), "MB"));
        }
        return table.markdownOfFigures();
    }

    private String living(String part, String time, String unit, String... counts) {
        Table table = new Table("store", STORES.stream());
        for (String count : counts) {
            table.row(
                    count,
                    STORES.stream()
                            .map(store -> show(part(part).series(store, count).median(), "")));
        }
        table.row(
                time,
                STORES.stream().map(store -> show(part(part).series(store, time).median(), unit)));
        return table.markdownOfFigures() + notes(part);
    }

    private String store() throws IOException {
        Table table = new Table("benchmark", part("store").fact("etcd").orElse("etcd"), "Mandate", "ratio");
        Plot plot = new Plot("Mandate's advantage over etcd as a factor: below 1, etcd is better", List.of());
        for (Line line : Stream.concat(WRITES.stream(), OTHERS.stream()).toList()) {
            Series etcd = part("store").series("etcd", line.metric.id());
            Series mandate = part("store").series("mandate", line.metric.id());
            table.row(line.label, compared(etcd, mandate, line.metric.unit()));
            double factor = Math.pow(
                    mandate.median() / etcd.median(), line.metric.unit().equals("/s") ? 1 : -1);
            plot.add(line.label, new Series(List.of(factor)), show(factor, "×"), factor >= 1);
        }
        return table.markdownOfFigures() + notes("store") + image(plot, "store");
    }

    private String tls() {
        Findings tls = part("tls");
        Table table = new Table("benchmark", tls.fact("etcd").orElse("etcd"), "Mandate", "ratio");
        for (Line line : WRITES) {
            String id = line.metric.id();
            table.row(line.label, compared(tls.series("etcd", id), tls.series("mandate", id), line.metric.unit()));
        }
        return table.markdownOfFigures() + notes("tls");
    }

    private String groups() {
        Table table = new Table("benchmark", "1 group", Metrics.COMPARED_GROUPS + " groups", "ratio");
        List<Line> one = linesOfGroups(1);
        List<Line> many = linesOfGroups(Metrics.COMPARED_GROUPS);
        for (int i = 0; i < one.size(); i++) {
            Metric metric = one.get(i).metric();
            table.row(
                    one.get(i).label(),
                    compared(
                            part("groups").series("mandate", metric.id()),
                            part("groups")
                                    .series("mandate", many.get(i).metric().id()),
                            metric.unit()));
        }
        return table.markdownOfFigures() + notes("groups");
    }

    private static List<Line> linesOfGroups(int count) {
        Metrics.Groups groups = Objects.requireNonNull(Metrics.GROUPS.get(count));
        return List.of(
                new Line("CAS, 256 outstanding", groups.throughput()),
                new Line("CAS, 256 outstanding: p99", groups.p99()),
                new Line("CAS, 256 outstanding: CPU time per 1,000", groups.serverCpu()),
                new Line("CPU use of an idle node", groups.idleCpu()),
                new Line("resident memory of a node after the load", groups.resident()),
                new Line("threads of a node", groups.threads()),
                new Line("start of three nodes, until each group takes a write", groups.start()),
                new Line("node killed, until each group takes a write", groups.recovery()));
    }

    private String fourCores() {
        Table table = new Table("benchmark", "as above", "layout of four cores", "ratio");
        for (Line line : WRITES) {
            String id = line.metric.id();
            table.row(
                    line.label,
                    compared(
                            part("store").series("mandate", id),
                            part("four-cores").series("mandate", id),
                            line.metric.unit()));
        }
        return table.markdownOfFigures() + notes("four-cores");
    }

    private String growth() throws IOException {
        Table table = new Table("what grows", "n", "time for n", "time for 10 n", "ratio");
        Plot plot = new Plot("Milliseconds at one size and at ten times that: each round, and the median", List.of());
        for (String what : List.of("elections", "partitions", "keys", "watchers")) {
            double size = part("growth").series(what, "size").median();
            Series few = part("growth").series(what, "few");
            Series many = part("growth").series(what, "many");
            table.row(what, show(size, ""), compared(few, many, "ms"));
            plot.add(show(size, what), few, show(few.median(), "ms"), false);
            plot.add(show(10 * size, what), many, show(many.median(), "ms"), true);
        }
        return table.markdownOfFigures() + notes("growth") + image(plot, "growth");
    }

    private String runs() {
        Table table = new Table("part", "commit", "day", "machine", "minutes", "load average");
        List<String> machines = facts("machine", "Machine \\d+");
        parts.forEach((name, part) -> table.row(
                "`" + name + "`",
                part.fact("commit")
                        .map(commit -> Stream.of(
                                commit,
                                part.fact("day").orElseThrow(),
                                Integer.toString(1
                                        + machines.indexOf(part.fact("machine").orElseThrow())),
                                show(part.series("run", "minutes").median(), ""),
                                show(part.series("run", "load").median(), "")))
                        .orElseGet(() -> earlierRun(name))));
        return table.markdownOfFigures()
                + list(Stream.concat(
                        machines.stream()
                                .map(machine -> "Machine " + (1 + machines.indexOf(machine)) + ": " + machine + "."),
                        facts("versions", "Versions").stream().map(versions -> "Versions: " + versions + ".")));
    }

    private Stream<String> earlierRun(String part) {
        List<String> cells = earlier.row("`" + part + "`");
        return kept.contains(part) && cells.size() > 1 ? cells.stream() : Stream.of(Series.MISSING, "", "", "", "");
    }

    /** Those of the earlier page come first, because the rows that are kept refer to them by number. */
    private List<String> facts(String name, String earlierLabel) {
        return Stream.concat(
                        kept.isEmpty() ? Stream.<String>empty() : earlier.items(earlierLabel).stream(),
                        parts.values().stream().flatMap(part -> part.fact(name).stream()))
                .distinct()
                .toList();
    }

    private String notes(String... names) {
        return list(Stream.of(names).flatMap(name -> part(name).notes().stream()));
    }

    private static String list(Stream<String> items) {
        return items.map(item ->
                        "- " + item.replaceAll("(.{1,118})(?: |$)", "$1\n  ").strip())
                .collect(Collectors.joining("\n", "\n", "\n\n"));
    }

    private static Stream<String> compared(Series base, Series other, String unit) {
        return Stream.of(
                show(base.median(), unit), show(other.median(), unit), show(other.median() / base.median(), ""));
    }
}
