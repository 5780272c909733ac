package io.mandate.bench.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageTest {
    @Test
    void aPageShowsWhatWasMeasuredAndNamesWhatWasNot(@TempDir Path directory) throws IOException {
        Findings findings = new Findings();
        for (double millis : List.of(400.0, 100.0, 300.0, 200.0)) {
            findings.add("jetcd on etcd", Ending.KILL.title, millis);
        }
        findings.add("jetcd on etcd", Ending.HOST_LOST.title, 20_000);
        findings.write(directory.resolve("etcd.json"));

        Page.main(directory.toString(), directory.toString());

        assertThat(Files.readString(directory.resolve("performance.md")))
                .contains("| jetcd on etcd | not measured | 250; 400 ms (4) | ≥ 20,000; ≥ 20,000 ms (1) |")
                .contains("performance-leaderless.svg")
                .doesNotContain("performance-store.svg", "NaN", "{{");
        assertThat(directory.resolve("images/performance-leaderless.svg")).exists();
    }
}
