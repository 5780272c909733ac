package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Follows each tutorial as it is printed, in a copy of the project that was never built. So it needs the ports that the
 * tutorials name.
 */
@Tag("long")
@Isolated
class TutorialsTest {
    @TempDir
    private static Path home;

    @BeforeAll
    static void copyTheProject() throws IOException {
        for (String file : Project.FILES) {
            Path copy = home.resolve("mandate").resolve(file);
            Files.createDirectories(copy.getParent());
            Files.copy(Project.ROOT.resolve(file), copy, StandardCopyOption.COPY_ATTRIBUTES);
        }
        // The tutorials install Mandate. Their Maven repository shares all other artifacts with the user's.
        Path repository = Path.of(System.getProperty("localRepository"));
        linkAll(repository, home.resolve("repository"), "io");
        linkAll(repository.resolve("io"), home.resolve("repository/io"), "mandate");
    }

    private static void linkAll(Path from, Path into, String except) throws IOException {
        Files.createDirectories(into);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.filter(path -> !path.endsWith(except)).toList()) {
                Files.createSymbolicLink(into.resolve(entry.getFileName()), entry);
            }
        }
    }

    @Test
    void twoProcessesWriteWithTokensThatOnlyGrow() throws IOException {
        assertThat(follow("two-processes")).doesNotContain("Exception");

        List<String> ledger;
        try (Stream<Path> files = Files.walk(home.resolve("two-processes"))) {
            ledger = Files.readAllLines(
                    files.filter(file -> file.endsWith("ledger.txt")).findAny().orElseThrow());
        }
        assertThat(ledger.stream().map(line -> line.split(" ", -1)[0]).distinct())
                .containsExactly("anna", "ben", "cleo");
        assertThat(ledger.stream().map(line -> Long.valueOf(line.replaceAll("\\D", ""))))
                .isSorted();
    }

    @Test
    void theSpringJobsRefuseAFrozenLeaderAndBillEachSlotOnce() throws IOException {
        List<Instant> slots = Pattern.compile("(?m)^(\\S+Z) \\| (anna|ben) *$")
                .matcher(follow("spring-job"))
                .results()
                .map(row -> Instant.parse(row.group(1)))
                .toList();

        assertThat(slots)
                .hasSizeGreaterThan(1)
                .isEqualTo(IntStream.range(0, slots.size())
                        .mapToObj(i -> slots.get(0).plusSeconds(5L * i))
                        .toList());
    }

    @Test
    void threeNodesOutliveTheDeathOfOne() throws IOException {
        assertThat(follow("three-nodes")).containsSubsequence("hello", "leading with token", "hello again");
    }

    /** Returns all that was printed. */
    private static String follow(String tutorial) throws IOException {
        Path scratch = Files.createDirectory(home.resolve(tutorial));
        Map<String, String> environment =
                Map.of("MAVEN_OPTS", "-Dmaven.repo.local=" + home.resolve("repository"), "TMPDIR", scratch.toString());
        try (Terminal terminal = new Terminal(home.resolve("mandate"), scratch, environment)) {
            terminal.follow(Project.read("docs/start/" + tutorial + ".md"));
            System.out.println(terminal.shown());
            return terminal.shown();
        }
    }
}
