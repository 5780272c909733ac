package io.mandate.verify.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleasesTest {
    /** The baseline of 0.0.5 lists a package that its UPGRADING.md did not make public, and no baseline is edited. */
    private static final Set<String> NEVER_PUBLIC = Set.of(
            "2f435b65: io.mandate.spring.boot.internal.jpa.EarlierEntities is gone",
            "2f435b65: mandate-spring-boot-starter: 'package io.mandate.spring.boot.internal.jpa' is gone or changed");

    private final Build build = Build.onClassPath();

    ReleasesTest() throws IOException {}

    @ParameterizedTest
    @EnumSource
    void whatAReleaseOfferedIsStillOffered(Surface surface, @TempDir Path scratch) throws Exception {
        Offers present = surface.of(build, scratch);
        List<String> breaks = new ArrayList<>();
        for (Path release : releases()) {
            String baseline = Files.readString(surface.fileIn(release));
            assertThat(baseline).as("%s", surface.fileIn(release)).isNotBlank();
            Offers.parse(baseline).brokenBy(present).stream()
                    .map(broken -> release.getFileName() + ": " + broken)
                    .filter(broken -> !NEVER_PUBLIC.contains(broken))
                    .forEach(broken -> breaks.add("  " + broken));
        }
        if (!breaks.isEmpty()) {
            fail(
                    "Programs written for a release would break:%n%s%n%s%nSee verify/compat/api/README.md.",
                    String.join(System.lineSeparator(), breaks), surface.remedy());
        }
    }

    private static List<Path> releases() throws IOException {
        try (Stream<Path> directories = Files.list(Path.of("released"))) {
            List<Path> releases =
                    directories.filter(Files::isDirectory).sorted().toList();
            assertThat(releases)
                    .contains(
                            Path.of("released/1230f2af"),
                            Path.of("released/771cf597"),
                            Path.of("released/076d16a0"),
                            Path.of("released/2f435b65"),
                            Path.of("released/e6153a92"));
            return releases;
        }
    }
}
