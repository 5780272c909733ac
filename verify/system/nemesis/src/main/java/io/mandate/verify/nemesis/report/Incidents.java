package io.mandate.verify.nemesis.report;

import io.mandate.verify.report.Table;
import io.mandate.verify.result.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Everything that failed, was void, was excused or did not finish. The page has a summary of the list. */
final class Incidents {
    private static final int CAUSE_CHARS_MAX = 200;
    private static final int SEEDS_SHOWN_MAX = 5;
    private static final String SEED_DIRECTORY = "seed-";
    private static final String NO_SEED = "no seed";
    private static final Pattern OF_A_SEED = Pattern.compile("seed (-?\\d+): (?:at \\d+ ms: )?(.*)");

    /** The evidence for one kind of finding can have thousands of lines, which stay in the scenario's directory. */
    private static final Pattern KIND = Pattern.compile("(?:group \\d+: )?((?!TEST_FAILED)[A-Z_]{4,})\\b.*");

    private record Row(String run, String verdict, String cause) {
        boolean isExcusedSimulation() {
            return run.startsWith("simulations/") && verdict.equals("excused");
        }

        /** A faulty build is run only to show that the scenario can fail, so one of its causes is enough. */
        Row kindOfRow() {
            return new Row(run, verdict, run.endsWith("faulty") ? "" : kind(cause));
        }
    }

    private final Map<Row, Set<String>> seeds = new LinkedHashMap<>();

    /** The slice is the name of the result's directory. */
    void add(String run, String slice, Result result) {
        boolean isScenario = slice.startsWith(SEED_DIRECTORY);
        String name = isScenario || run.contains("/") ? run : run + "/" + slice;
        String seed = isScenario ? slice.substring(SEED_DIRECTORY.length()) : NO_SEED;
        firstOfEachKind(result.findings()).forEach(finding -> add(name, seed, "failed", finding));
        result.all("gap").forEach(gap -> add(name, seed, "void", gap));
        result.all("excuse").forEach(excuse -> add(name, seed, "excused", excuse));
        if (isScenario && result.sum("histories") == 0) {
            add(name, seed, "not judged", "no history could be read");
        }
    }

    void addUnfinished(String step) {
        add(step, NO_SEED, "not finished", "it ran out of time, or could not start");
    }

    private static List<String> firstOfEachKind(List<String> findings) {
        Map<String, String> first = new LinkedHashMap<>();
        findings.forEach(finding -> first.putIfAbsent(kind(finding), finding));
        return List.copyOf(first.values());
    }

    private static String kind(String cause) {
        Matcher kind = KIND.matcher(cause);
        return kind.matches() ? kind.group(1) : cause;
    }

    private void add(String run, String seed, String verdict, String cause) {
        Matcher own = OF_A_SEED.matcher(cause);
        boolean namesItsSeed = own.matches();
        seeds.computeIfAbsent(
                        new Row(run, verdict, cell(namesItsSeed ? own.group(2) : cause)), row -> new LinkedHashSet<>())
                .add(namesItsSeed ? own.group(1) : seed);
    }

    /** A cause may have any character, and the paths of the machine. */
    private static String cell(String cause) {
        String text = cause.replaceAll("(?<![\\w.])/(?:[\\w.+-]+/)+", "")
                .replaceAll("\\b(?:[a-z]+\\.){2,}(?=[A-Z])", "")
                .replaceAll("[`|]", "'")
                .replace('\t', ' ');
        return text.length() > CAUSE_CHARS_MAX ? text.substring(0, CAUSE_CHARS_MAX) + "…" : text;
    }

    long excusedSimulationSeeds() {
        return seeds.entrySet().stream()
                .filter(entry -> entry.getKey().isExcusedSimulation())
                .flatMap(entry -> entry.getValue().stream().map(seed -> entry.getKey().run + " " + seed))
                .distinct()
                .count();
    }

    /** Causes of the same kind share a row, which shows the first. Excused seeds of simulations are left out. */
    Table table() {
        Map<Row, Row> firstOfKind = new HashMap<>();
        Map<Row, Set<String>> merged = new LinkedHashMap<>();
        seeds.forEach((row, all) -> {
            if (!row.isExcusedSimulation()) {
                Row first = firstOfKind.computeIfAbsent(row.kindOfRow(), kind -> row);
                merged.computeIfAbsent(first, _ -> new LinkedHashSet<>()).addAll(all);
            }
        });
        Table table = new Table("run", "verdict", "first cause of its kind", "seeds");
        merged.forEach((row, all) -> table.row(
                row.run,
                row.verdict,
                "`" + row.cause + "`",
                all.size() > SEEDS_SHOWN_MAX ? all.size() + " seeds" : String.join(", ", all)));
        return table;
    }

    /** The lines of a tab-separated file, with one for each seed and cause. */
    List<String> list() {
        List<String> lines = new ArrayList<>(List.of("run\tseed\tverdict\tcause"));
        seeds.forEach(
                (row, all) -> all.forEach(seed -> lines.add(String.join("\t", row.run, seed, row.verdict, row.cause))));
        return lines;
    }
}
