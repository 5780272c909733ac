package io.mandate.bench.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of figures in the README repeats medians of the performance page. */
class ReadmeFiguresTest {
    private static final Path ROOT = Path.of("../..");

    @Test
    void theComparisonOfLibrariesHasTheFiguresOfThePage() throws IOException {
        List<String> page = rowsUnder(
                "Jobs beside db-scheduler and ShedLock", Files.readString(ROOT.resolve("docs/performance.md")));
        List<String> readme = rowsUnder("Beside other libraries", Files.readString(ROOT.resolve("README.md")));

        for (String label : List.of("idle leader: ms of CPU time a second", "idle instances: statements a second")) {
            List<String> row = cells(readme, label);
            assertThat(List.of(row.get(1), row.get(2), row.get(5)))
                    .as(label)
                    .isEqualTo(cells(page, label + " | 10 | 3").subList(3, 6));
        }
    }

    @Test
    void theWaitsAtTheDefaultsAreTheFiguresOfThePage() throws IOException {
        List<String> page = rowsUnder("A kill at the defaults", Files.readString(ROOT.resolve("docs/performance.md")));
        List<String> readme = cells(
                rowsUnder("Beside other libraries", Files.readString(ROOT.resolve("README.md"))),
                "seconds from a kill until a commit");

        assertThat(readme.get(1)).isEqualTo(cells(page, "db-scheduler").get(1));
        assertThat(readme.get(5)).isEqualTo(cells(page, "Mandate").get(1));
        List<String> billing = rowsUnder(
                "A billing run beside JobRunr and DBOS", Files.readString(ROOT.resolve("docs/performance.md")));
        assertThat(readme.get(3)).isEqualTo(cells(billing, "JobRunr | kill").get(2));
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
}
