package io.mandate.verify.nemesis.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.verify.nemesis.rig.Outage;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {
    @TempDir
    Path results;

    @TempDir
    Path docs;

    private void scenario(String run, Consumer<Result> more) throws IOException {
        Result.once(results.resolve(run), (result, directory) -> {
            result.add("fired", "PAUSE")
                    .add("operations", 700)
                    .add("acknowledged", 600)
                    .add("histories", 1);
            new Outage("PAUSE", 0, 2_000_000_000).addTo(result, List.of(List.of(500_000_000L, 1_500_000_000L)));
            more.accept(result);
        });
    }

    private void passed(String... runs) throws IOException {
        for (String run : runs) {
            scenario(run, result -> {});
        }
    }

    private String page() throws IOException {
        Files.createDirectories(docs.resolve("images"));
        Report.write(results, docs);
        return Files.readString(docs.resolve("verification.md"));
    }

    @Test
    void addsUpTheSlicesAndSaysWhatHasNotBeenRun() throws IOException {
        passed("clusters/mandate/seed-1", "clusters/mandate/seed-2");
        scenario(
                "applications/mandate-early/seed-3",
                result -> result.add("terms", 9).add("overlaps", 2));

        assertThat(page())
                .contains(
                        "| mandate | small | 2 | 0 | 0 | 1,400 | 1,200 |",
                        "| mandate-early | 1 | 0 | 0 | 9 | 2 |",
                        "`BRIDGE`",
                        "This has not been run.",
                        "There was none.")
                .doesNotContain("{{", "`PAUSE`");
        assertThat(Files.readAllLines(docs.resolve("images/recovery-of-clusters.svg")))
                .filteredOn(line -> line.startsWith("<circle"))
                .hasSize(2);
    }

    @Test
    void aComparisonHasOnlyTheSeedsThatAllHaveRun() throws IOException {
        passed("clusters/mandate/seed-1", "clusters/mandate/seed-2", "clusters/etcd/seed-2", "clusters/etcd/seed-3");
        passed("applications/mandate/seed-1", "applications/mandate/seed-2");
        scenario("applications/curator/seed-2", result -> result.add("late", 4));

        assertThat(page())
                .contains(
                        "| mandate | small | 1 |",
                        "| etcd | small | 1 |",
                        "| mandate | 1 | 0 | 0 |\n| curator | 1 | 1 | 4 |");
    }

    @Test
    void listsEachScenarioThatDidNotSimplyPassWithItsSeedAndCause() throws IOException {
        scenario("clusters/mandate/seed-7", result -> result.found("group 2: NO_PROGRESS: a | b, see /tmp/run/n1.log"));
        scenario("clusters/etcd/seed-8", result -> result.gap("Lincheck left 1 windows undecided"));
        scenario("clusters/etcd/seed-10", result -> result.gap("Lincheck left 1 windows undecided"));
        Result.once(
                results.resolve("applications/changes/seed-4"), (result, directory) -> result.found("NOT_FINISHED"));
        Files.writeString(Files.createDirectory(results.resolve("pending")).resolve("step"), "fuzz log 60\n");

        assertThat(page())
                .contains(
                        "| clusters/mandate | failed | `group 2: NO_PROGRESS: a ' b, see n1.log` | 7 |",
                        "| clusters/etcd | void | `Lincheck left 1 windows undecided` | 8, 10 |",
                        "| applications/changes | not judged | `no history could be read` | 4 |",
                        "| fuzz log 60 | not finished |");
    }

    @Test
    void thePageCountsManySeedsAndTheFileListsThem() throws IOException {
        scenario("simulations/store/1+500", result -> {
            result.excuse("seed 23: an old image");
            result.excuse("seed 73: an old image");
        });
        for (int seed = 1; seed <= 6; seed++) {
            String finding = "NO_PROGRESS: of n" + seed;
            scenario("clusters/etcd/seed-" + seed, result -> result.found(finding));
        }

        assertThat(page())
                .contains("Of these seeds, 2 are", "| `NO_PROGRESS: of n1` | 6 seeds |")
                .doesNotContain("an old image");
        assertThat(Files.readAllLines(docs.resolve("verification-seeds.tsv")))
                .contains(
                        "simulations/store\t73\texcused\tan old image", "clusters/etcd\t6\tfailed\tNO_PROGRESS: of n6");
    }

    @Test
    void anEarlierReleaseHasOneRowForAllItsFailures() throws IOException {
        scenario("bank/faulty/seed-2", result -> result.found("LOST_UPDATE: account 1"));
        scenario("bank/faulty/seed-5", result -> result.found("SERVER_DETACHED: the primary"));

        assertThat(page())
                .contains("| bank/faulty | failed | `LOST_UPDATE: account 1` | 2, 5 |")
                .doesNotContain("SERVER_DETACHED");
        assertThat(docs.resolve("verification-seeds.tsv")).content().contains("SERVER_DETACHED");
    }

    @Test
    void theBankAndSpringCountForTheVerdictButTheBanksControlDoesNot() throws IOException {
        scenario(
                "bank/present/seed-2",
                result -> result.add("server", "mysql").add("committed", 60).add("stale-ended", 3));
        scenario("bank/faulty/seed-2", result -> result.found("LOST_UPDATE: account 1"));
        failsafe("spring/jobs", """
                <testcase name="one" classname="a.JobTest"/>
                <testcase name="other" classname="a.RequestTest"><failure message="twice"/></testcase>""");
        failsafe("deployments/7", "<testcase name='all' classname='a.RollingTest'/>");

        assertThat(page())
                .contains("| mysql | 1 | 0 | 60 | 3 |", "| faulty | 1 | 1 |", "transaction | 2 | 1 |", "| 7 rolling");
        assertThat(Report.write(results, docs))
                .hasSize(3)
                .flatMap(Result::findings)
                .containsExactly("TEST_FAILED: RequestTest#other: twice");
    }

    @Test
    void aCauseThatNamesAFileIsWholeAndOnlyAVeryLongOneIsCut() throws IOException {
        String cause = "OPERATOR_NEEDED: after a flipped bit in byte 105734 of"
                + " member/wal/0000000000000000-0000000000000000.wal, n3 ended with code 1 before it was ready";
        scenario("clusters/etcd/seed-1", result -> result.found(cause));
        scenario("clusters/etcd/seed-2", result -> result.found("x".repeat(1_000)));

        assertThat(page()).contains("`" + cause + "` | 1 |", "x…` | 2 |");
    }

    @Test
    void onlyTheProductsRunsDecideTheVerdict() throws IOException {
        passed("clusters/mandate/seed-1", "applications/etcd/seed-1", "conformance/library-stores-s3");
        for (String run : List.of("clusters/etcd", "clusters/faulty", "applications/fabric8")) {
            scenario(run + "/seed-1", result -> result.found("NO_PROGRESS: for 20 s"));
        }

        assertThat(page()).contains("| clusters/faulty | failed |", "| applications/fabric8 | failed |");
        assertThat(Report.write(results, docs))
                .hasSize(3)
                .allMatch(result -> result.findings().isEmpty());
    }

    @Test
    void aFailedTestIsListedAndAFailedSeedOfTheLogEndsItsSlice() throws IOException {
        failsafe("mistakes/all", """
                <testcase name="each[1]" classname="a.RaftTest"/>
                <testcase name="each[2]" classname="a.RaftTest"><failure message="not detected"/></testcase>""");
        failsafe("simulations/log/1+500", """
                <testcase name="many" classname="a.LogTest"><failure message="./dev seed log 17"/></testcase>""");
        failsafe("guards/none", "");

        assertThat(page())
                .contains(
                        "| RaftTest | 2 | 1 |",
                        "`TEST_FAILED: RaftTest#each[2]: not detected`",
                        "| log | 17 | 1 |",
                        "| guards/none | void | `no test has run` |");
    }

    private void failsafe(String slice, String tests) throws IOException {
        Path reports = Files.createDirectories(results.resolve(slice).resolve("reports"));
        Files.writeString(reports.resolve("TEST-a.xml"), "<testsuite>" + tests + "</testsuite>");
        TestRuns.record(results, slice);
    }

    @Test
    void aResultOfAnotherStateLeavesThePageAlone() throws IOException {
        passed("clusters/mandate/seed-1");
        Path other = Files.createDirectories(results.resolve("fuzz/log-60s"));
        Files.writeString(other.resolve(Result.FILE), "state 0123456789ab\n");

        assertThatThrownBy(() -> Report.write(results, docs)).hasMessageContaining("of state 0123456789ab");
        assertThat(docs).isEmptyDirectory();
    }

    @Test
    void thePageNamesTheRunsThatWereCarriedOver() throws IOException {
        passed("applications/changes/seed-1");
        for (String run : List.of("applications/etcd", "applications/mandate", "clusters/mandate")) {
            Path slice = Files.createDirectories(results.resolve(run + "/seed-1"));
            Files.writeString(slice.resolve(Result.FILE), "state 0123456789ab\n");
            Files.createFile(slice.resolve(Result.CARRIED_OVER));
        }
        Files.createDirectories(docs.resolve("images"));

        Report.write(results, docs);

        assertThat(docs.resolve("verification.md"))
                .content()
                .contains("| `0123456789ab` | applications except applications/changes; clusters |");
    }

    @Test
    void withoutResultsThePageIsLeftAlone() {
        assertThatThrownBy(() -> Report.write(results, docs)).hasMessageContaining("has no results");
        assertThat(docs).isEmptyDirectory();
    }
}
