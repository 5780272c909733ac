package io.mandate.verify.nemesis.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * What the page promises of {@code verify/plans/long}. The modules of fuzzing and of the docs check their own steps.
 */
class PlanTest {
    private static final Path ROOT = Path.of("../../..");

    private final List<String> rows = Files.readAllLines(ROOT.resolve("verify/plans/long")).stream()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();

    PlanTest() throws IOException {}

    /** Returns the rest of each step that begins with these words. */
    private List<String> steps(String beginning) {
        return rows.stream()
                .flatMap(row -> Stream.of(row.replaceFirst("\\d+ +", "").split(" & ")))
                .filter(step -> step.startsWith(beginning + " "))
                .map(step -> step.substring(beginning.length() + 1))
                .toList();
    }

    private static long seconds(String row) {
        return Long.parseLong(row.replaceFirst(" .*", ""));
    }

    @Test
    void itTakesTwoHoursOfWhichATenthIsInReserve() {
        long total = rows.stream().mapToLong(PlanTest::seconds).sum();

        assertThat(Duration.ofSeconds(total)).isLessThanOrEqualTo(Duration.ofHours(2));
        assertThat(rows.get(0)).endsWith(" reserve");
        assertThat(seconds(rows.get(0))).isGreaterThanOrEqualTo(total / 10);
    }

    @Test
    void itRunsEverySimulation() throws IOException {
        Matcher replayed = Pattern.compile("(?m)^  seed ([a-z]+) SEED").matcher(Files.readString(ROOT.resolve("dev")));

        assertThat(steps("simulations").stream().map(step -> step.replaceFirst(" .*", "")))
                .containsExactlyInAnyOrderElementsOf(Simulations.kinds());
        // The differential test and the bank send real requests to real servers.
        assertThat(replayed.results().map(kind -> kind.group(1)).filter(kind -> !kind.matches("differential|bank")))
                .isNotEmpty()
                .isSubsetOf(Simulations.kinds());
    }

    @Test
    void peersRunTheSameSeeds() {
        assertThat(Stream.concat(Report.GUARDED.stream(), Report.UNGUARDED.stream()))
                .allSatisfy(setup -> assertThat(steps("applications " + setup))
                        .isNotEmpty()
                        .isEqualTo(steps("applications mandate")));
        assertThat(steps("clusters etcd")).isNotEmpty().isEqualTo(steps("clusters mandate"));
    }

    @Test
    void itRunsEarlyTakeOverAndChangesWithRealProcesses() {
        assertThat(Stream.concat(Report.EARLY.stream(), Stream.of("changes")))
                .allSatisfy(setup -> assertThat(steps("applications " + setup)).isNotEmpty());
    }
}
