package io.mandate.verify.nemesis.report;

import io.mandate.verify.nemesis.cluster.Comparison;
import io.mandate.verify.nemesis.cluster.Size;
import io.mandate.verify.report.Plot;
import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import io.mandate.verify.report.Template;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Fills the tables of {@code report.txt}, a resource beside this class, and draws its two plots. */
public final class Report {
    private static final List<String> SERVERS = List.of("mandate", "etcd", "released");
    private static final List<String> GUARDED = List.of("mandate", "etcd", "postgresql", "zookeeper");
    private static final List<String> EARLY = List.of("mandate-early", "postgresql-early");
    private static final List<String> UNGUARDED = List.of("unguarded", "curator", "shedlock", "fabric8");
    private static final List<String> SIMULATIONS =
            List.of("election", "emulated", "locks", "schedules", "changes", "partitions", "load", "raft", "store");

    private final Path results;
    private final Map<String, List<Result>> all = new LinkedHashMap<>();

    private Report(Path results) {
        this.results = results;
    }

    /** Returns the results that judge this build: not those of etcd, the release and other libraries. */
    public static List<Result> write(Path results, Path docs) throws IOException {
        Report report = new Report(results);
        Map<String, List<Result>> clusters = report.runs(Size.SMALL.directory, SERVERS);
        Map<String, List<Result>> large = report.runs(Size.LARGE.directory, SERVERS);
        List<Result> largeOfThisBuild = large.getOrDefault("mandate", List.of());
        Comparison comparison = new Comparison(largeOfThisBuild, large.getOrDefault("etcd", List.of()));
        Map<String, List<Result>> guarded = report.runs("applications", GUARDED);
        Map<String, List<Result>> early = report.runs("applications", EARLY);
        Map<String, List<Result>> unguarded = report.runs("applications", UNGUARDED);
        Map<String, List<Result>> simulations = report.runs("simulations", SIMULATIONS);
        List<Result> mistakes = report.read("mistakes");
        List<Result> fuzz = report.read("fuzz");
        List<Result> soak = report.read("soak");
        if (report.all.isEmpty()) {
            throw new IOException(results + " has no results: ./dev verification makes them");
        }
        Map<String, List<Result>> applications = new LinkedHashMap<>(guarded);
        applications.putAll(unguarded);
        Map<String, Table> tables = Map.ofEntries(
                Map.entry("builds", report.builds()),
                Map.entry("clusters", Tables.clusters(clusters)),
                Map.entry("cluster-faults", Tables.fired(clusters)),
                Map.entry("large-clusters", Tables.clusters(large)),
                Map.entry("side-by-side", comparison.plans()),
                Map.entry("guarded", Tables.guarded(guarded)),
                Map.entry("unguarded", Tables.corrupted(applications)),
                Map.entry("application-faults", Tables.fired(applications)),
                Map.entry("early", Tables.guarded(early)),
                Map.entry("early-faults", Tables.fired(early)),
                Map.entry("resets", Tables.resets(early)),
                Map.entry("simulations", Tables.simulations(simulations)),
                Map.entry("mistakes", Tables.words(mistakes, "convicted", "test", "planted", "convicted")),
                Map.entry("fuzz", Tables.fuzz(fuzz)),
                Map.entry("soak", Tables.soak(soak)),
                Map.entry("footprints", Tables.words(soak, "footprint", "of", "measure", "first", "second", "last")));
        Map<String, String> texts = new HashMap<>();
        tables.forEach((name, table) -> texts.put(
                name,
                table.isEmpty() ? "This has not been run." : table.markdown().strip()));
        texts.put("ttl", ttls(applications));
        Files.writeString(
                docs.resolve("verification.md"),
                Template.of(Report.class, "report.txt").fill(texts));
        Files.writeString(docs.resolve("images/recovery-of-clusters.svg"), recoveries(clusters));
        Files.writeString(docs.resolve("images/recovery-of-applications.svg"), recoveries(applications));
        return Stream.of(
                        List.of(clusters.getOrDefault("mandate", List.of()), largeOfThisBuild, mistakes, fuzz, soak),
                        guarded.values(),
                        early.values(),
                        simulations.values())
                .flatMap(Collection::stream)
                .flatMap(List::stream)
                .toList();
    }

    /** A result without a TTL is of a build whose scenarios had 2 s. */
    private static String ttls(Map<String, List<Result>> applications) {
        return applications.values().stream()
                .flatMap(List::stream)
                .map(result -> result.all("ttl").isEmpty() ? "2" : result.text("ttl"))
                .distinct()
                .sorted()
                .map(seconds -> seconds + " s")
                .reduce((one, other) -> one + " or " + other)
                .orElse("the same");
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

    private Map<String, List<Result>> runs(String kind, List<String> names) throws IOException {
        Map<String, List<Result>> runs = new LinkedHashMap<>();
        for (String name : names) {
            List<Result> slices = read(kind + "/" + name);
            if (!slices.isEmpty()) {
                runs.put(name, slices);
            }
        }
        return runs;
    }

    private List<Result> read(String run) throws IOException {
        List<Result> slices = new ArrayList<>();
        if (Files.isDirectory(results.resolve(run))) {
            try (Stream<Path> directories = Files.list(results.resolve(run))) {
                for (Path directory : directories.sorted().toList()) {
                    if (Files.exists(directory.resolve(Result.FILE))) {
                        slices.add(Result.read(directory));
                    }
                }
            }
        }
        all.computeIfAbsent(run.replaceFirst("/.*", ""), kind -> new ArrayList<>())
                .addAll(slices);
        all.values().removeIf(List::isEmpty);
        return slices;
    }

    private Table builds() {
        Table table = new Table("runs", "commits", "machine");
        all.forEach((kind, slices) -> table.row(kind, distinct(slices, "commit"), distinct(slices, "machine")));
        return table;
    }

    private static String distinct(List<Result> slices, String name) {
        return slices.stream().map(slice -> slice.text(name)).distinct().collect(Collectors.joining("; "));
    }
}
