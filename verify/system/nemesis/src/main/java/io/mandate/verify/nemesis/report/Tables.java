package io.mandate.verify.nemesis.report;

import io.mandate.verify.nemesis.rig.Seeds;
import io.mandate.verify.report.Table;
import io.mandate.verify.result.Result;
import io.mandate.verify.result.Result.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The tables of the report. A map has the results of each run under its name. */
final class Tables {
    private static final Map<String, String> SPRING_WORKLOADS = Map.of(
            "jobs", "jobs and locked requests under faults, and SQL that could end a job's transaction",
            "BankMoveTest", "transfers during a move from MySQL to Mandate's store and back");

    private Tables() {}

    static Table clusters(Map<String, List<Result>> small, Map<String, List<Result>> large) {
        Table table = new Table("server", "plans", "scenarios", "void", "failed", "operations", "writes");
        small.forEach((server, all) -> addCluster(table, server, "small", all));
        large.forEach((server, all) -> addCluster(table, server, "large", all));
        return table;
    }

    private static void addCluster(Table table, String server, String plans, List<Result> all) {
        table.row(server, plans, verdicts(all), sums(all, "operations", "acknowledged"));
    }

    static Table guarded(Map<String, List<Result>> runs) {
        Table table = new Table(
                "setup",
                "scenarios",
                "void",
                "failed",
                "terms",
                "overlaps",
                "writes",
                "refused by deadline",
                "refused by token");
        runs.forEach((store, all) ->
                table.row(store, verdicts(all), sums(all, "terms", "overlaps", "acknowledged", "over", "stale")));
        return table;
    }

    static Table changes(Map<String, List<Result>> runs) {
        Table table =
                new Table("scenarios", "void", "failed", "writes", "refused by token", "slots", "repeated", "skipped");
        runs.values()
                .forEach(all ->
                        table.row(verdicts(all), sums(all, "acknowledged", "stale", "slots", "repeated", "missing")));
        return table;
    }

    static Table corrupted(Map<String, List<Result>> runs) {
        Table table = new Table("setup", "scenarios", "with late writes", "late writes");
        runs.forEach((setup, all) -> table.row(
                setup,
                all.size(),
                all.stream().filter(result -> result.sum("late") > 0).count(),
                sum(all, "late")));
        return table;
    }

    static Table simulations(Map<String, List<Result>> runs) {
        Table table = new Table("simulation", "seeds", "failed");
        runs.forEach((kind, all) -> table.row(
                kind, distinctSeeds(all), values(all, "finding").distinct().count()));
        return table;
    }

    /** Slices may overlap. */
    private static long distinctSeeds(List<Result> slices) {
        return slices.stream()
                .flatMap(slice -> new Seeds(slice.sum("first"), slice.sum("seeds")).all().stream())
                .distinct()
                .count();
    }

    /** Each test plants one mistake, and passes if that is detected. */
    static Table mistakes(List<Result> runs) {
        Table table = new Table("test", "planted", "detected");
        values(runs, "tests").sorted().forEach(line -> table.row(Stream.of(line.split(" "))));
        return table;
    }

    /** A row for each database or proxy, and one for the control on the faulty jars. */
    static Table bank(List<Result> present, List<Result> faulty) {
        Map<String, List<Result>> rows = new LinkedHashMap<>();
        present.forEach(seed -> rows.computeIfAbsent(seed.text("server"), first -> new ArrayList<>())
                .add(seed));
        if (!faulty.isEmpty()) {
            rows.put("faulty", faulty);
        }
        Table table = new Table("setup", "seeds", "failed", "transfers", "stale holders stopped");
        rows.forEach((name, all) -> table.row(
                name,
                all.size(),
                Result.count(all, Verdict.FAILED),
                sum(all, "committed"),
                sum(all, "stale-refused") + sum(all, "stale-ended")));
        return table;
    }

    /** A row for each step, by the name of its directory. That of the deployments is their number. */
    static Table spring(Map<String, Result> jobs, Map<String, Result> deployments) {
        Table table = new Table("workload", "tests", "passed");
        jobs.forEach((name, result) -> table.row(SPRING_WORKLOADS.getOrDefault(name, name), testCounts(result)));
        deployments.forEach((count, result) ->
                table.row(count + " rolling deployments, each of which changes a job's setting", testCounts(result)));
        return table;
    }

    /** The cells for all tests and for those that passed. */
    private static Stream<Long> testCounts(Result result) {
        return Stream.of(1, 2)
                .map(word -> result.all("tests").stream()
                        .mapToLong(line -> Long.parseLong(line.split(" ", -1)[word]))
                        .sum());
    }

    static Table fuzz(List<Result> runs) {
        Table table = new Table("parser", "seconds", "inputs", "lines covered", "findings");
        runs.stream()
                .sorted(Comparator.comparing(run -> run.text("parser")))
                .forEach(run -> table.row(
                        run.text("parser"),
                        sums(List.of(run), "seconds", "inputs"),
                        100 * run.sum("covered") / Math.max(1, run.sum("lines")) + "%",
                        run.findings().size()));
        return table;
    }

    static Table soak(List<Result> runs) {
        Table table = new Table("minutes", "requests", "guarded writes", "restarts", "findings");
        runs.forEach(run -> table.row(
                sums(List.of(run), "minutes", "requests", "acknowledged", "restarts"),
                run.findings().size()));
        return table;
    }

    /** The cells for all scenarios, the void ones and the failed ones. */
    private static Stream<Long> verdicts(List<Result> all) {
        return Stream.of((long) all.size(), Result.count(all, Verdict.VOID), Result.count(all, Verdict.FAILED));
    }

    private static Stream<Long> sums(List<Result> all, String... names) {
        return Stream.of(names).map(name -> sum(all, name));
    }

    static Stream<String> values(List<Result> all, String name) {
        return all.stream().flatMap(result -> result.all(name).stream());
    }

    private static long sum(List<Result> all, String name) {
        return all.stream().mapToLong(result -> result.sum(name)).sum();
    }
}
