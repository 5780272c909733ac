package io.mandate.verify.nemesis.report;

import io.mandate.verify.nemesis.rig.Seeds;
import io.mandate.verify.report.Table;
import io.mandate.verify.result.Result;
import io.mandate.verify.result.Result.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables of the report. A map has the results of each run under its name. */
final class Tables {
    private Tables() {}

    static Table clusters(Map<String, List<Result>> runs) {
        Table table =
                new Table("server", "scenarios", "void", "failed", "operations", "acknowledged writes", "findings");
        runs.forEach((server, all) -> table.row(
                server,
                all.size(),
                Result.count(all, Verdict.VOID),
                Result.count(all, Verdict.FAILED),
                sum(all, "operations"),
                sum(all, "acknowledged"),
                findings(all)));
        return table;
    }

    static Table guarded(Map<String, List<Result>> runs) {
        Table table = new Table(
                "store",
                "scenarios",
                "void",
                "failed",
                "terms",
                "overlaps",
                "writes",
                "refused by deadline",
                "refused by token",
                "findings");
        runs.forEach((store, all) -> table.row(
                store,
                all.size(),
                Result.count(all, Verdict.VOID),
                Result.count(all, Verdict.FAILED),
                sum(all, "terms"),
                sum(all, "overlaps"),
                sum(all, "acknowledged"),
                sum(all, "over"),
                sum(all, "stale"),
                findings(all)));
        return table;
    }

    static Table corrupted(Map<String, List<Result>> runs) {
        Table table = new Table("setup", "scenarios", "corrupted scenarios", "late writes", "void", "other findings");
        runs.forEach((setup, all) -> table.row(
                setup,
                all.size(),
                all.stream().filter(result -> result.sum("late") > 0).count(),
                sum(all, "late"),
                Result.count(all, Verdict.VOID),
                findings(all)));
        return table;
    }

    static Table fired(Map<String, List<Result>> runs) {
        Table table = new Table("fault", runs.keySet().stream());
        runs.values().stream()
                .flatMap(all -> values(all, "fired"))
                .distinct()
                .sorted()
                .forEach(fault -> table.row(
                        "`" + fault + "`",
                        runs.values().stream()
                                .map(all -> values(all, "fired")
                                        .filter(fault::equals)
                                        .count())));
        return table;
    }

    static Table resets(Map<String, List<Result>> runs) {
        Table table = new Table("setup", "fault", "leader kept its term", "leader was deposed");
        runs.forEach((setup, all) -> Stream.concat(values(all, "survived"), values(all, "deposed"))
                .distinct()
                .sorted()
                .forEach(fault -> table.row(
                        setup,
                        "`" + fault + "`",
                        values(all, "survived").filter(fault::equals).count(),
                        values(all, "deposed").filter(fault::equals).count())));
        return table;
    }

    static Table simulations(Map<String, List<Result>> runs) {
        Table table = new Table("simulation", "seeds", "terms", "excused seeds", "seeds with a violation");
        runs.forEach((kind, all) ->
                table.row(kind, distinctSeeds(all), sum(all, "terms"), sum(all, "excused"), sum(all, "violated")));
        return table;
    }

    /** Slices may overlap. */
    private static long distinctSeeds(List<Result> slices) {
        return slices.stream()
                .flatMap(slice -> new Seeds(slice.sum("first"), slice.sum("seeds")).all().stream())
                .distinct()
                .count();
    }

    static Table fuzz(List<Result> runs) {
        Table table = new Table("parser", "seconds", "inputs", "lines covered", "verdict", "findings");
        runs.forEach(run -> table.row(
                run.text("parser"),
                run.sum("seconds"),
                run.sum("inputs"),
                run.sum("covered") + " of " + run.sum("lines"),
                verdict(run),
                findings(List.of(run))));
        return table;
    }

    static Table soak(List<Result> runs) {
        Table table = new Table("minutes", "requests", "guarded writes", "terms", "restarts", "verdict", "findings");
        runs.forEach(run -> table.row(
                run.sum("minutes"),
                run.sum("requests"),
                run.sum("acknowledged"),
                run.sum("terms"),
                run.sum("restarts"),
                verdict(run),
                findings(List.of(run))));
        return table;
    }

    /** A row for each line of this name, and a cell for each of its words. */
    static Table words(List<Result> runs, String name, String... titles) {
        Table table = new Table(Stream.of(titles));
        values(runs, name)
                .forEach(line -> table.row(Stream.of(line.split(" "))
                        .map(word -> word.matches("\\d+") ? (Object) Long.valueOf(word) : word)));
        return table;
    }

    private static String verdict(Result result) {
        return result.verdict().name().toLowerCase(Locale.ROOT);
    }

    /** Each kind, with the number of slices that have it. */
    private static String findings(List<Result> all) {
        Map<String, Long> kinds = all.stream()
                .flatMap(result -> result.findings().stream()
                        .map(finding ->
                                finding.replaceFirst("^group \\d+: ", "").replaceFirst("\\W.*", ""))
                        .distinct())
                .collect(Collectors.groupingBy(kind -> kind, TreeMap::new, Collectors.counting()));
        return kinds.isEmpty()
                ? "none"
                : kinds.entrySet().stream()
                        .map(kind -> "`" + kind.getKey() + "` in " + kind.getValue())
                        .collect(Collectors.joining(", "));
    }

    static Stream<String> values(List<Result> all, String name) {
        return all.stream().flatMap(result -> result.all(name).stream());
    }

    private static long sum(List<Result> all, String name) {
        return all.stream().mapToLong(result -> result.sum(name)).sum();
    }
}
