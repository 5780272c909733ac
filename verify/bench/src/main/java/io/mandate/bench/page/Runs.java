package io.mandate.bench.page;

import static io.mandate.verify.report.Series.show;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * When, where and at which commit each part was measured. The list is a tab-separated file beside the page, which has
 * only a summary.
 */
final class Runs {
    private static final List<String> COLUMNS =
            List.of("part", "minutes", "load average", "commit", "day", "machine", "versions");

    private final Path file;
    private final Map<String, List<String>> earlier = new HashMap<>();
    private final List<List<String>> rows = new ArrayList<>();

    /** Reads the list of the earlier page, if the file exists. */
    Runs(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            Files.readAllLines(file).stream()
                    .skip(1)
                    .map(line -> List.of(line.split("\t", -1)))
                    .forEach(row -> earlier.put(row.get(0), row));
        }
    }

    /** Lists the part, unless it has no results. */
    void add(String part, Findings found) {
        if (!found.isEmpty()) {
            rows.add(List.of(
                    part,
                    show(found.series("run", "minutes").median(), ""),
                    show(found.series("run", "load").median(), ""),
                    found.fact("commit").orElseThrow(),
                    found.fact("day").orElseThrow(),
                    found.fact("machine").orElseThrow(),
                    found.fact("versions").orElseThrow()));
        }
    }

    boolean hasEarlier(String part) {
        return earlier.containsKey(part);
    }

    void keepEarlier(String part) {
        Optional.ofNullable(earlier.get(part)).ifPresent(rows::add);
    }

    /** Names each machine once. */
    String summary() {
        return rows.stream()
                .map(row -> cell(row, "machine") + ".")
                .distinct()
                .collect(Collectors.joining(" Other tables are from this machine: "));
    }

    private static String cell(List<String> row, String column) {
        return row.get(COLUMNS.indexOf(column));
    }

    void write() throws IOException {
        Files.write(
                file,
                Stream.concat(Stream.of(COLUMNS), rows.stream())
                        .map(row -> String.join("\t", row))
                        .toList());
    }
}
