package io.mandate.verify.nemesis.report;

import io.mandate.verify.nemesis.application.Changes;
import io.mandate.verify.nemesis.cluster.Clusters;
import io.mandate.verify.nemesis.cluster.Size;
import io.mandate.verify.nemesis.worker.Worker;
import io.mandate.verify.report.Plot;
import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import io.mandate.verify.report.Template;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Fills the tables of {@code report.txt}, a resource beside this class, and writes its plots and seeds. */
public final class Report {
    static final List<String> SERVERS = List.of("mandate", "etcd");
    static final List<String> GUARDED = List.of("mandate", "etcd", "postgresql", "zookeeper");
    static final List<String> EARLY = List.of("mandate-early", "postgresql-early");
    static final List<String> UNGUARDED = List.of("unguarded", "curator", "shedlock", "fabric8");

    private static final String APPLICATIONS = "applications";
    private static final String NOT_RUN = "This has not been run.";

    /** The runs of builds with faults that the scenarios must find. */
    private static final List<String> CONTROLS = List.of(
            "clusters/faulty",
            "large-clusters/faulty",
            "applications/mandate-faulty",
            "applications/postgresql-faulty",
            "applications/changes-faulty");

    private final Path results;

    /** The results of each run, by the names of their directories. */
    private final Map<String, Map<String, Result>> all = new LinkedHashMap<>();

    private final List<Result> ofTheProduct = new ArrayList<>();

    private Report(Path results) {
        this.results = results;
    }

    /** Returns the results that judge this build: not those of etcd, faulty builds and other libraries. */
    public static List<Result> write(Path results, Path docs) throws IOException {
        Report report = new Report(results);
        Map<String, List<Result>> guarded = report.ours(APPLICATIONS, GUARDED);
        guarded.putAll(report.ours(APPLICATIONS, EARLY));
        Map<String, List<Result>> applications = report.sameSeeds(
                APPLICATIONS,
                Stream.concat(GUARDED.stream(), UNGUARDED.stream()).toList());
        Map<String, List<Result>> changes = report.ours(APPLICATIONS, List.of(Changes.NAME));
        Map<String, List<Result>> clusters = report.servers(Size.SMALL);
        Map<String, List<Result>> large = report.servers(Size.LARGE);

        Map<String, Table> tables = new HashMap<>();
        tables.put("guarded", Tables.guarded(guarded));
        tables.put("unguarded", Tables.corrupted(applications));
        tables.put("changes", Tables.changes(changes));
        tables.put("clusters", Tables.clusters(clusters, large));
        tables.put("simulations", Tables.simulations(report.ours("simulations", Simulations.kinds())));
        tables.put("mistakes", Tables.mistakes(report.ours("mistakes")));
        tables.put("fuzz", Tables.fuzz(report.ours("fuzz")));
        tables.put("soak", Tables.soak(report.ours("soak")));
        tables.put("bank", report.bank());
        tables.put("spring", report.spring());
        report.ours("conformance");
        report.ours("guards");
        for (String control : CONTROLS) {
            report.read(control);
        }
        Map<String, String> texts = new HashMap<>();
        tables.forEach((name, table) -> texts.put(name, markdown(table, NOT_RUN)));
        texts.put("state", Result.state());
        texts.put("carried", EarlierStates.describe(report.all));
        texts.put("machine", report.machines());
        Incidents incidents = report.incidents();
        texts.put("incidents", markdown(incidents.table(), "There was none."));
        texts.put("excused", Long.toString(incidents.excusedSimulationSeeds()));
        texts.put("unfired", unfired(clusters.getOrDefault("mandate", List.of())));
        texts.put("ttl", Long.toString(Worker.TTL.toSeconds()));
        Files.writeString(
                docs.resolve("verification.md"),
                Template.of(Report.class, "report.txt").fill(texts));
        Files.write(docs.resolve("verification-seeds.tsv"), incidents.list());
        Files.writeString(docs.resolve("images/recovery-of-clusters.svg"), recoveries(clusters));
        Files.writeString(docs.resolve("images/recovery-of-applications.svg"), recoveries(applications));
        return report.ofTheProduct;
    }

    private Table bank() throws IOException {
        return Tables.bank(ours("bank/present"), List.copyOf(read("bank/faulty").values()));
    }

    private Table spring() throws IOException {
        ours("spring");
        ours("deployments");
        return Tables.spring(read("spring"), read("deployments"));
    }

    private static String markdown(Table table, String ifEmpty) {
        return table.isEmpty() ? ifEmpty : table.markdown().strip();
    }

    /** Few scenarios may leave a fault out. */
    private static String unfired(List<Result> clusters) {
        Set<String> fired = Tables.values(clusters, "fired").collect(Collectors.toSet());
        List<String> unfired = Clusters.smallFaults().stream()
                .filter(fault -> !fired.contains(fault))
                .map(fault -> "`" + fault + "`")
                .toList();
        return unfired.isEmpty()
                ? "Each kind of fault has struck Mandate in the small plans."
                : "These faults have not struck Mandate in the small plans:\n" + String.join(",\n", unfired) + ".";
    }

    /** Plots a row for each fault, with a series for each run. Times below 10 ms stand at the edge of the axis. */
    private static String recoveries(Map<String, List<Result>> runs) {
        Plot plot = new Plot(
                "The longest time without an acknowledged write, in milliseconds: each fault, and the median",
                List.copyOf(runs.keySet()));
        List<Map<String, List<Double>>> byRun = runs.values().stream()
                .map(slices -> Tables.values(slices, "recovery")
                        .map(line -> line.split(" ", -1))
                        .collect(Collectors.groupingBy(
                                words -> words[0],
                                Collectors.mapping(
                                        words -> Math.max(10, Double.parseDouble(words[1])), Collectors.toList()))))
                .toList();
        byRun.stream()
                .flatMap(millis -> millis.keySet().stream())
                .distinct()
                .sorted()
                .forEach(fault -> plot.add(
                        fault,
                        byRun.stream()
                                .map(millis -> new Series(millis.getOrDefault(fault, List.of())))
                                .toList()));
        return plot.svg();
    }

    private Map<String, List<Result>> servers(Size size) throws IOException {
        ours(size.directory + "/mandate");
        return sameSeeds(size.directory, SERVERS);
    }

    /** For a comparison: of the runs that have results, only the seeds that all of them have finished. */
    private Map<String, List<Result>> sameSeeds(String kind, List<String> names) throws IOException {
        Map<String, Map<String, Result>> runs = new LinkedHashMap<>();
        for (String name : names) {
            runs.put(name, read(kind + "/" + name));
        }
        runs.values().removeIf(Map::isEmpty);
        Map<String, List<Result>> same = new LinkedHashMap<>();
        runs.forEach((name, slices) -> same.put(
                name,
                slices.entrySet().stream()
                        .filter(slice -> runs.values().stream().allMatch(other -> other.containsKey(slice.getKey())))
                        .map(Map.Entry::getValue)
                        .toList()));
        return same;
    }

    private Map<String, List<Result>> ours(String kind, List<String> names) throws IOException {
        Map<String, List<Result>> runs = new LinkedHashMap<>();
        for (String name : names) {
            runs.put(name, ours(kind + "/" + name));
        }
        runs.values().removeIf(List::isEmpty);
        return runs;
    }

    private List<Result> ours(String run) throws IOException {
        List<Result> slices = List.copyOf(read(run).values());
        ofTheProduct.addAll(slices);
        return slices;
    }

    private Map<String, Result> read(String run) throws IOException {
        Map<String, Result> slices = Result.readAll(results.resolve(run));
        all.put(run, slices);
        return slices;
    }

    private String machines() throws IOException {
        return all.values().stream()
                .flatMap(slices -> slices.values().stream())
                .map(slice -> slice.text("machine"))
                .distinct()
                .reduce((one, other) -> one + "; " + other)
                .orElseThrow(() -> new IOException(results + " has no results: ./dev verification makes them"));
    }

    private Incidents incidents() throws IOException {
        Incidents incidents = new Incidents();
        all.forEach((run, slices) -> slices.forEach((slice, result) -> incidents.add(run, slice, result)));
        if (Files.isDirectory(results.resolve("pending"))) {
            try (Stream<Path> steps = Files.list(results.resolve("pending"))) {
                for (Path step : steps.sorted().toList()) {
                    incidents.addUnfinished(Files.readString(step).strip());
                }
            }
        }
        return incidents;
    }
}
