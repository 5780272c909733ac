package io.mandate.verify.nemesis.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.verify.nemesis.rig.Outage;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {
    @TempDir
    Path results;

    @TempDir
    Path docs;

    private void scenario(String run, String finding) throws IOException {
        Result.once(results.resolve(run), (result, directory) -> {
            result.add("fired", "PAUSE").add("operations", 700).add("acknowledged", 600);
            new Outage("PAUSE", 0, 2_000_000_000).addTo(result, List.of(List.of(500_000_000L, 1_500_000_000L)));
            if (!finding.isEmpty()) {
                result.found(finding);
            }
        });
    }

    @Test
    void addsUpTheSlicesAndSaysWhatHasNotBeenRun() throws IOException {
        Files.createDirectory(docs.resolve("images"));
        scenario("clusters/mandate/seed-1", "");
        scenario("clusters/mandate/seed-2", "");
        scenario("clusters/released/seed-1", "group 2: NO_PROGRESS: for 20 s");

        List<Result> ofThisBuild = Report.write(results, docs);

        assertThat(ofThisBuild)
                .hasSize(2)
                .allMatch(result -> result.text("recovery").equals("PAUSE 1000"));
        assertThat(docs.resolve("verification.md"))
                .content()
                .contains(
                        "| mandate | 2 | 0 | 0 | 1,400 | 1,200 | none |",
                        "| released | 1 | 0 | 1 | 700 | 600 | `NO_PROGRESS` in 1 |",
                        "| `PAUSE` | 2 | 1 |",
                        "This has not been run.")
                .doesNotContain("{{");
        assertThat(Files.readAllLines(docs.resolve("images/recovery-of-clusters.svg")))
                .filteredOn(line -> line.startsWith("<circle"))
                .hasSize(3);
    }

    @Test
    void showsTheLargePlansThatBothServersHaveRunSideBySide() throws IOException {
        Files.createDirectory(docs.resolve("images"));
        for (String run : List.of("mandate/seed-5", "mandate/seed-6", "etcd/seed-5")) {
            Result.once(results.resolve("large-clusters/" + run), (result, directory) -> {
                result.add("seed", run.replaceAll("\\D", ""))
                        .add("faults", "OLD_IMAGE")
                        .add("bytes", 52_428_800);
                if (run.startsWith("mandate")) {
                    result.found("NO_PROGRESS: for 20 s");
                }
            });
        }

        assertThat(Report.write(results, docs)).hasSize(2);
        assertThat(docs.resolve("verification.md"))
                .content()
                .contains("| 5 | OLD_IMAGE | NO_PROGRESS, 52 MB | passed, 52 MB | FINDING: only etcd recovers |")
                .doesNotContain("| 6 | OLD_IMAGE");
    }

    @Test
    void runsWithEarlyTakeOverJudgeTheBuildAndCountOverlaps() throws IOException {
        Files.createDirectory(docs.resolve("images"));
        Result.once(
                results.resolve("applications/mandate-early/seed-3"),
                (result, directory) -> result.add("terms", 9).add("overlaps", 2).add("deposed", "RESET_STORE_SIDE"));

        assertThat(Report.write(results, docs)).hasSize(1);
        assertThat(docs.resolve("verification.md"))
                .content()
                .contains("| mandate-early | 1 | 0 | 0 | 9 | 2 |", "| mandate-early | `RESET_STORE_SIDE` | 0 | 1 |");
    }

    @Test
    void namesTheTtlsThatTheScenariosHad() throws IOException {
        Files.createDirectory(docs.resolve("images"));
        scenario("applications/mandate/seed-1", "");
        Report.write(results, docs);
        assertThat(docs.resolve("verification.md")).content().contains("The TTL is 2 s for all");

        Result.once(results.resolve("applications/etcd/seed-1"), (result, directory) -> result.add("ttl", 5));
        Report.write(results, docs);
        assertThat(docs.resolve("verification.md")).content().contains("The TTL is 2 s or 5 s for all");
    }

    @Test
    void withoutResultsThePageIsLeftAlone() {
        assertThatThrownBy(() -> Report.write(results, docs)).hasMessageContaining("has no results");
        assertThat(docs).isEmptyDirectory();
    }
}
