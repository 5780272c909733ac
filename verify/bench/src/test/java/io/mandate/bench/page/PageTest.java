package io.mandate.bench.page;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.bench.metric.Metrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageTest {
    @Test
    void aPageShowsWhatWasMeasuredAndNamesWhatWasNot(@TempDir Path directory) throws IOException {
        Findings findings = measured("aaaaaaaa", "small");
        for (double millis : List.of(400.0, 100.0, 300.0, 200.0)) {
            findings.add("jetcd on etcd", Ending.KILL.title, millis);
        }
        findings.add("jetcd on etcd", Ending.HOST_LOST.title, 20_000);
        findings.write(directory.resolve("etcd.json"));

        Page.main(directory.toString(), directory.toString());

        assertThat(Files.readString(directory.resolve("performance.md")))
                .contains("| jetcd on etcd | not measured | 250 ms (100–400) | ≥ 20,000 ms |")
                .contains("performance-leaderless.svg")
                .doesNotContain("performance-store.svg", "NaN", "{{");
        assertThat(directory.resolve("images/performance-leaderless.svg")).exists();
    }

    @Test
    void aPartIsAddedToTheFiguresOfTheEarlierPage(@TempDir Path directory) throws IOException {
        Path page = directory.resolve("performance.md");
        Findings etcd = measured("aaaaaaaa", "small");
        etcd.add("jetcd on etcd", Ending.KILL.title, 400);
        etcd.write(directory.resolve("etcd.json"));
        Findings cost = measured("bbbbbbbb", "large");
        cost.add("Mandate", "return", 900);
        cost.add("db-scheduler", "return", 300);
        cost.write(directory.resolve("outbox.json"));
        Page.main(directory.toString(), directory.toString());
        String fromAll = Files.readString(page);
        Path runs = directory.resolve("performance-runs.tsv");
        String allRuns = Files.readString(runs);
        Files.delete(runs);
        Files.delete(page);
        Files.delete(directory.resolve("outbox.json"));
        Page.main(directory.toString(), directory.toString());

        Files.delete(directory.resolve("etcd.json"));
        cost.write(directory.resolve("outbox.json"));
        Page.main(directory.toString(), directory.toString());

        assertThat(Files.readString(page))
                .isEqualTo(fromAll)
                .contains("| 400 ms |", "| 900", "large. Other tables are from this machine: small.");
        assertThat(directory.resolve("images/performance-leaderless.svg")).exists();
        assertThat(runs).hasContent(allRuns);
    }

    @Test
    void theOnlyMachineIsNamedOnce(@TempDir Path directory) throws IOException {
        Findings etcd = measured("aaaaaaaa", "small");
        etcd.add("jetcd on etcd", Ending.KILL.title, 400);
        etcd.write(directory.resolve("etcd.json"));
        Findings cost = measured("bbbbbbbb", "small");
        cost.add("Mandate", "return", 900);
        cost.write(directory.resolve("outbox.json"));

        Page.main(directory.toString(), directory.toString());

        assertThat(Files.readString(directory.resolve("performance.md"))).containsOnlyOnce("small.");
    }

    @Test
    void groupsAreComparedWithinEachRound(@TempDir Path directory) throws IOException {
        Findings groups = measured("aaaaaaaa", "small");
        String one = requireNonNull(Metrics.GROUPS.get(1)).throughput().id();
        String many = requireNonNull(Metrics.GROUPS.get(16)).throughput().id();
        List.of(1_000, 4_000, 2_000).forEach(rate -> groups.add("mandate", one, rate));
        List.of(1_500, 1_000, 1_800).forEach(rate -> groups.add("mandate", many, rate));
        groups.write(directory.resolve("groups.json"));
        groups.write(directory.resolve("tls.json"));

        Page.main(directory.toString(), directory.toString());

        assertThat(Files.readString(directory.resolve("performance.md")))
                .contains(": throughput | 0.90 (0.25–1.50) |")
                .doesNotContain("2,000/s");
    }

    static Findings measured(String commit, String machine) {
        Findings findings = new Findings();
        findings.fact("commit", commit);
        findings.fact("day", "2026-01-01");
        findings.fact("machine", machine);
        findings.fact("versions", "library 1.0");
        return findings;
    }
}
