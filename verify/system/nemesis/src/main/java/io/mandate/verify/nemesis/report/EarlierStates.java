package io.mandate.verify.nemesis.report;

import io.mandate.verify.report.Table;
import io.mandate.verify.result.Result;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Says which runs have results that were carried over from an earlier state of the code. */
final class EarlierStates {
    private EarlierStates() {}

    /** @param runs the slices of each run, whose name is a kind, such as {@code fuzz}, or a kind and a setup */
    static String describe(Map<String, Map<String, Result>> runs) {
        Table table = new Table("state", "runs");
        runs.values().stream()
                .flatMap(slices -> slices.values().stream())
                .map(slice -> slice.text("state"))
                .filter(state -> !state.equals(Result.state()))
                .distinct()
                .forEach(state -> table.row("`" + state + "`", runsOf(state, runs)));
        return table.isEmpty()
                ? "No result is of an earlier state."
                : "These runs are of an earlier state, because the changes since then do not affect them:\n\n"
                        + table.markdown().strip();
    }

    private static String runsOf(String state, Map<String, Map<String, Result>> runs) {
        Map<String, Map<Boolean, List<String>>> byKind = runs.keySet().stream()
                .filter(run -> !runs.getOrDefault(run, Map.of()).isEmpty())
                .collect(Collectors.groupingBy(
                        run -> run.split("/", -1)[0],
                        TreeMap::new,
                        Collectors.partitioningBy(run -> runs.getOrDefault(run, Map.of()).values().stream()
                                .anyMatch(slice -> slice.text("state").equals(state)))));
        return byKind.entrySet().stream()
                .map(kind -> shortest(
                        kind.getKey(),
                        kind.getValue().getOrDefault(true, List.of()),
                        kind.getValue().getOrDefault(false, List.of())))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static String shortest(String kind, List<String> included, List<String> others) {
        if (others.isEmpty()) {
            return kind;
        }
        return included.size() <= others.size()
                ? String.join(", ", included)
                : kind + " except " + String.join(", ", others);
    }
}
