package io.mandate.bench.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.bench.metric.Metrics;
import io.mandate.verify.report.Series;
import io.mandate.verify.report.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tables of figures in the README repeat medians of the performance page. */
class ReadmeFiguresTest {
    private static final Path ROOT = Path.of("../..");

    @Test
    void theReadmeHasTheFiguresOfThePage() throws IOException {
        String expected = tablesFor(Files.readString(ROOT.resolve("docs/performance.md")));

        assertThat(rowsUnder("Figures", Files.readString(ROOT.resolve("README.md"))))
                .withFailMessage("The tables under \"Figures\" in README.md must be:%n%n%s", expected)
                .isEqualTo(expected.lines().filter(line -> !line.isEmpty()).toList());
    }

    @Test
    void theComparisonOfLibrariesHasTheFiguresOfThePage() throws IOException {
        List<String> page = rowsUnder(
                "Jobs beside db-scheduler and ShedLock", Files.readString(ROOT.resolve("docs/performance.md")));
        List<String> readme = rowsUnder("Beside other libraries", Files.readString(ROOT.resolve("README.md")));

        Map.of(
                        "ms from a kill until a commit, tuned to 500 ms", "kill in a run: ms until a commit",
                        "idle leader, at the defaults: ms of CPU time a second", "idle leader: ms of CPU time a second",
                        "idle instances, at the defaults: statements a second", "idle instances: statements a second")
                .forEach((label, measured) -> assertThat(cells(readme, label).subList(1, 4))
                        .as(label)
                        .isEqualTo(cells(page, measured + " | 10 | 3").subList(3, 6)));
    }

    @Test
    void theWaitsAtTheDefaultsAreTheFiguresOfThePage() throws IOException {
        List<String> page = rowsUnder("A kill at the defaults", Files.readString(ROOT.resolve("docs/performance.md")));
        List<String> readme = cells(
                rowsUnder("Beside other libraries", Files.readString(ROOT.resolve("README.md"))),
                "seconds from a kill until a commit, at the defaults");

        assertThat(readme.get(1)).isEqualTo(cells(page, "db-scheduler").get(1));
        assertThat(readme.get(3)).isEqualTo(cells(page, "Mandate").get(1));
    }

    @Test
    void theFiguresAreFoundInANewlyGeneratedPage(@TempDir Path directory) throws IOException {
        Findings found = PageTest.measured("aaaaaaaa", "small");
        found.fact("etcd", "etcd 9.9");
        for (double sample : List.of(1_000.0, 1_240.0, 3_000.0)) {
            found.add(TakeOver.SHORT.title + ", " + Ending.KILL.title, "commit", sample);
            found.add("etcd", Metrics.CAS_64.throughput().id(), sample);
            found.add("mandate", Metrics.CAS_64.throughput().id(), 2 * sample);
        }
        found.write(directory.resolve("first-write.json"));
        found.write(directory.resolve("store.json"));

        Page.main(directory.toString(), directory.toString());

        assertThat(tablesFor(Files.readString(directory.resolve("performance.md"))))
                .contains("500 ms | 1.24 s | not measured |", "| etcd 9.9 |", "64 outstanding | 1,240 | 2,480 |");
    }

    private static String tablesFor(String page) {
        return takeOver(rowsUnder("Time to the first guarded write", page)) + "\n"
                + store(rowsUnder("Beside etcd", page));
    }

    private static String takeOver(List<String> source) {
        Table table = new Table(
                "from a leader's death to its successor's first guarded write, on PostgreSQL",
                "process killed",
                "host lost");
        int column = cells(source, "setting").indexOf("write commits");
        BiConsumer<String, TakeOver> row = (label, setting) -> table.row(
                label,
                Stream.of(Ending.KILL, Ending.HOST_LOST)
                        .map(ending -> cells(source, setting.title + " | " + ending.title))
                        .map(cells -> inSeconds(cells.get(column))));
        row.accept("with a TTL of 500 ms", TakeOver.SHORT);
        row.accept("at the defaults, with a TTL of 5 s", TakeOver.DEFAULTS);
        row.accept("the same with early take-over", TakeOver.EARLY);
        return table.markdownOfFigures();
    }

    private static String store(List<String> source) {
        Table table = new Table("three nodes of the store", cells(source, "benchmark").subList(1, 3).stream());
        BiConsumer<String, String> row = (label, benchmark) ->
                table.row(label, cells(source, benchmark).subList(1, 3).stream().map(cell -> cell.replace("/s", "")));
        row.accept("compare-and-swap writes a second, 64 outstanding", "CAS, 64 outstanding");
        row.accept("the same in the first ten seconds", "CAS, 64 outstanding, in the first 10 s");
        row.accept("latency of a single write", "CAS, 1 outstanding: p50");
        row.accept("failover after the leader's process is killed", "Raft leader killed, until a write succeeds");
        row.accept("start of a cluster", "start of three nodes, until the first write");
        row.accept("resident memory of one node after 300,000 writes", "resident memory after 300,000 writes");
        return table.markdownOfFigures();
    }

    /** The lines of all tables between this heading and the next one. */
    private static List<String> rowsUnder(String heading, String markdown) {
        return markdown.lines()
                .dropWhile(line -> !line.matches("#+ " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("|"))
                .toList();
    }

    /** The cells of the row with this beginning, without the ranges in parentheses. */
    private static List<String> cells(List<String> rows, String beginning) {
        String row = rows.stream()
                .filter(line -> line.startsWith("| " + beginning + " | "))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the performance page has no row '" + beginning + "'"));
        return Stream.of(row.substring(1).split("\\|", -1))
                .map(cell -> cell.replaceFirst("\\(.*\\)", "").strip())
                .toList();
    }

    private static String inSeconds(String cell) {
        return cell.matches("[\\d,.]+ ms")
                ? Series.show(Double.parseDouble(cell.replaceAll(",| ms", "")) / 1_000, "s")
                : cell;
    }
}
