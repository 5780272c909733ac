package io.mandate.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Mandate's adapters and integrations use the public API, and of the internals only {@code shared} and {@code run}. The
 * outbox is a fence in a database, and so also shares the JDBC guard's statements and evictions.
 */
class InternalsTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");
    private static final Pattern INTERNAL =
            Pattern.compile("io\\.mandate\\.(election|testkit)\\.internal\\b(?!\\.(shared|run)\\b)");
    private static final Pattern INTERNAL_EXPORT =
            Pattern.compile("exports\\s+[\\w.]+\\.internal(?!\\.(shared|run)\\b)[\\w.]*\\s*([^;]*);");

    @Test
    void theLibraryExportsItsOtherInternalsToTheTestKitAndTheOutboxOnly() throws IOException {
        String declaration = Files.readString(ROOT.resolve("library/election/src/main/java/module-info.java"));

        assertThat(INTERNAL_EXPORT
                        .matcher(declaration)
                        .results()
                        .map(export -> export.group(2).replaceAll("\\s+", " ")))
                .containsOnly(
                        "to io.mandate.testkit", "to io.mandate.outbox", "to io.mandate.outbox, io.mandate.testkit");
    }

    /** The compiler sees to this only in modules with a module declaration. */
    @Test
    void noOtherPublishedModuleUsesThemButTheDemoOfAStaleWrite() throws IOException {
        List<String> modules = MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> module.group(1))
                .filter(module -> !module.equals("library/election") && !module.equals("library/testkit"))
                .toList();
        List<Path> users = new ArrayList<>();
        for (String module : modules) {
            for (Path file : publishedSources(ROOT.resolve(module))) {
                String text = Files.readString(file);
                if (INTERNAL.matcher(module.equals("library/outbox") ? text.replace(".internal.jdbc.", ".") : text)
                        .find()) {
                    users.add(ROOT.relativize(file));
                }
            }
        }

        assertThat(modules).contains("cli", "server/node", "library/integrations/shedlock");
        assertThat(users).containsExactly(Path.of("cli/demo/src/main/java/io/mandate/demo/UncheckedTerm.java"));
    }

    private static List<Path> publishedSources(Path module) throws IOException {
        Path sources = module.resolve("src/main/java");
        if (!Files.isDirectory(sources)
                || Files.readString(module.resolve("pom.xml")).contains("<maven.deploy.skip>true<")) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }
}
