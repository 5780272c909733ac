package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The version is set in one place, and whatever prints it agrees with that place. */
class VersionsTest {
    private static final String BOM = "common/bom/pom.xml";
    private static final String NUMBER = "\\d+\\.\\d+\\.\\d+(?:[-~]SNAPSHOT)?";

    /** In a dependency of Maven. */
    private static final Pattern OF_DEPENDENCY =
            Pattern.compile("<artifactId>mandate-[\\w-]+</artifactId>\\s*<version>" + NUMBER);

    /** In a dependency of Gradle, the name of an archive or a package, or the tag of an image. */
    private static final Pattern IN_NAME =
            Pattern.compile("(?:io\\.mandate:[\\w-]+:|\\bmandate[-_:]|newTag: )" + NUMBER);

    private static final String VERSION = Pattern.compile("<revision>(.+)</revision>")
            .matcher(Project.read(BOM))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);

    @Test
    void noPomRepeatsTheVersion() {
        List<Passage> poms = wholeFiles("(.*/)?pom\\.xml").toList();

        assertThat(poms).allSatisfy(pom -> assertThat(pom.text()).as(pom.file()).contains("<version>${revision}<"));
        assertThat(poms.stream().flatMap(pom -> pom.find(OF_DEPENDENCY))).isEmpty();
        assertThat(poms.stream().flatMap(pom -> pom.find(Pattern.compile("<revision>"))))
                .map(Passage::file)
                .containsExactly(BOM);
    }

    @Test
    void theManualAndTheManifestsPrintThatVersion() {
        Stream<Passage> code = Project.MANUAL.stream().flatMap(Page::code);

        assertThat(stale(Stream.concat(code, wholeFiles("deploy/kubernetes/.*")), VERSION))
                .isEmpty();
    }

    @Test
    void anotherVersionIsAFault() {
        Passage code = new Passage("a.md", 1, """
                <artifactId>mandate-election</artifactId>
                <version>1.1.0-SNAPSHOT</version>
                <artifactId>h2</artifactId> <version>2.5.252</version>
                io.mandate:mandate-bom:1.2.0-SNAPSHOT mandate-1.2.0.tar.gz mandate_1.2.0~SNAPSHOT_all.deb
                mandate_11.2.0_all.deb
                newTag: 1.1.0
                """);

        assertThat(stale(Stream.of(code), "1.2.0-SNAPSHOT"))
                .map(fault -> fault.substring(0, fault.indexOf(": ")))
                .containsExactly("a.md:1", "a.md:5", "a.md:6");
    }

    /** A page may name the snapshot, or the release that the snapshot becomes. */
    private static List<String> stale(Stream<Passage> passages, String version) {
        String allowed = "(?s).*(?<!\\d)" + Pattern.quote(version.replace("-SNAPSHOT", "")) + "([-~]SNAPSHOT)?";
        return passages.flatMap(passage -> Stream.concat(passage.find(OF_DEPENDENCY), passage.find(IN_NAME)))
                .filter(printed -> !printed.text().matches(allowed))
                .map(printed -> printed.fault(printed.text() + " is not the version of " + BOM + ", " + version))
                .toList();
    }

    private static Stream<Passage> wholeFiles(String pattern) {
        return Project.FILES.stream()
                .filter(file -> file.matches(pattern))
                .map(file -> new Passage(file, 1, Project.read(file)));
    }
}
