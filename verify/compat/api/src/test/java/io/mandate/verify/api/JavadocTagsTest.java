package io.mandate.verify.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.api.Declarations.Declaration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The Javadoc of the public API says whom each type is for, and which release has added each part. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JavadocTagsTest {
    private static final Path ROOT = Path.of("../../..");
    private static final String FOR_JOBS = "For applications with jobs.";
    private static final String KEPT = "Kept for compatibility.";
    private static final List<String> MARKS = List.of(FOR_JOBS, "For applications.", "For integrations.", KEPT);
    private static final int FOR_JOBS_MAX = 40;

    /** The release that is being prepared. */
    private static final String NEXT = "0.1.0";

    /**
     * No baseline describes this release, and 0.0.2 lacked some of its API, so parts of the next two may date from it.
     */
    private static final String FIRST = "0.0.1";

    private final Set<String> present = partsOf(JavaApi.of(Build.onClassPath()).text());
    private final List<Declaration> declarations = Declarations.in(sources()).stream()
            .filter(each -> present.contains(nameOf(each)))
            .toList();

    JavadocTagsTest() throws IOException {}

    @Test
    void eachPublicTypeSaysWhomItIsFor() {
        List<Declaration> types =
                declarations.stream().filter(each -> each.outer() == null).toList();

        assertThat(types)
                .map(Declaration::type)
                .containsAll(present.stream()
                        .filter(name -> !name.matches(".*[#$].*"))
                        .toList());
        assertThat(types)
                .filteredOn(type -> !(type.isDeprecated() ? List.of(KEPT) : MARKS).contains(tag(type, "apiNote")))
                .map(Declaration::place)
                .as("public types whose @apiNote is none of %s, or not the last if they are deprecated", MARKS)
                .isEmpty();
        assertThat(types)
                .filteredOn(type -> tag(type, "apiNote").equals(FOR_JOBS))
                .hasSizeBetween(1, FOR_JOBS_MAX);
    }

    @Test
    void sinceNamesTheFirstReleaseWithEachDocumentedPart() throws IOException {
        Map<String, String> firstReleases = firstReleases();
        List<String> faults = new ArrayList<>();
        for (Declaration each : declarations) {
            String real = firstReleases.getOrDefault(nameOf(each), NEXT);
            String said = since(each);
            if (!each.javadoc().isEmpty()
                    && !said.equals(real)
                    && !(said.equals(FIRST) && real.matches("0\\.0\\.[23]"))) {
                faults.add(each.place() + " needs @since " + real);
            }
        }
        assertThat(faults).isEmpty();
    }

    /** Reads the baselines in the order of the table of releases in UPGRADING.md. */
    private static Map<String, String> firstReleases() throws IOException {
        Map<String, String> first = new HashMap<>();
        Matcher row = Pattern.compile("(?m)^\\| (\\d[\\d.]+) \\| (\\w+) \\|$")
                .matcher(Files.readString(ROOT.resolve("UPGRADING.md")));
        while (row.find()) {
            String release = row.group(1);
            if (!release.equals(FIRST)) {
                partsOf(Files.readString(Path.of("released", row.group(2), "java.txt")))
                        .forEach(name -> first.putIfAbsent(name, release));
            }
        }
        return first;
    }

    private static String since(Declaration declaration) {
        String own = tag(declaration, "since");
        return own.isEmpty() && declaration.outer() != null ? since(declaration.outer()) : own;
    }

    private static String tag(Declaration declaration, String name) {
        Matcher tag = Pattern.compile("(?m)^\\s*@" + name + " (.*)").matcher(declaration.javadoc());
        return tag.find() ? tag.group(1).strip() : "";
    }

    private static String nameOf(Declaration declaration) {
        return declaration.type() + (declaration.member().isEmpty() ? "" : "#" + declaration.member());
    }

    private static Set<String> partsOf(String offers) {
        Set<String> names = new HashSet<>();
        String type = "";
        for (String line : offers.lines().toList()) {
            if (line.startsWith(" ")) {
                names.add(type + "#" + Declarations.key(line.strip().replaceFirst(" \\| .*", "")));
            } else {
                type = line;
                names.add(type);
            }
        }
        return names;
    }

    private List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String part : List.of("common", "library", "server")) {
            try (Stream<Path> folders =
                    Files.find(ROOT.resolve(part), 5, (path, attributes) -> path.endsWith("src/main/java"))) {
                folders.forEach(folder -> present.stream()
                        .filter(name -> !name.contains("#"))
                        .map(name -> folder.resolve(name.replace('.', '/') + ".java"))
                        .filter(Files::exists)
                        .forEach(sources::add));
            }
        }
        return sources;
    }
}
