package io.mandate.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A message that exists twice is mended once. */
class TextsTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final List<String> MODULES = List.of(
            "server/keyspace",
            "library/election",
            "library/guards/kafka",
            "library/integrations/micrometer",
            "library/integrations/shedlock",
            "library/integrations/spring-boot",
            "library/integrations/spring-integration",
            "library/stores/aws",
            "library/stores/azure",
            "library/stores/cassandra",
            "library/stores/consul",
            "library/stores/dynamodb",
            "library/stores/etcd",
            "library/stores/jdbc",
            "library/stores/kubernetes",
            "library/stores/mongodb",
            "library/stores/s3",
            "library/stores/support",
            "library/stores/zookeeper",
            "server/node",
            "cli/demo",
            "cli");

    /** Shorter parts of messages, such as " is not between 1 and ", are phrases. */
    private static final int TEXT_CHARS_MIN = 40;

    private static final Pattern COMMENT = Pattern.compile("/\\*.*?\\*/|(?m-s:^\\s*//.*$)", Pattern.DOTALL);
    private static final Pattern TEXT = Pattern.compile("\"((?:[^\"\\\\\\n]|\\\\.)*)\"");

    @Test
    void noMessageExistsTwice() throws IOException {
        SortedMap<String, SortedSet<String>> places = new TreeMap<>();
        for (String module : MODULES) {
            Path sources = ROOT.resolve(module).resolve("src/main/java");
            try (Stream<Path> files = Files.walk(sources)) {
                files.filter(file -> file.toString().endsWith(".java"))
                        .forEach(file -> TEXT.matcher(code(file))
                                .results()
                                .filter(text -> text.group(1).length() >= TEXT_CHARS_MIN)
                                .forEach(text -> places.computeIfAbsent(text.group(1), _ -> new TreeSet<>())
                                        .add(ROOT.relativize(file) + " at " + text.start())));
            }
        }
        assertThat(places).hasSizeGreaterThan(100);
        places.values().removeIf(found -> found.size() == 1);
        // The guards of etcd and MongoDB could share this advice only through a public constant.
        places.remove("; repeat the write if it was done by once(…), else read first");
        assertThat(places).as("texts that exist twice: keep each in one place").isEmpty();
    }

    /** Quotes around a placeholder do not escape the quotes and line breaks of its value. */
    @Test
    void aNodeEscapesWhatItQuotesInItsLog() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve("server/node/src/main/java"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".java"))
                            .filter(file -> code(file).contains("=\\\"{}")))
                    .as("files that should pass the value through Quoted.of")
                    .isEmpty();
        }
    }

    /** An operator who follows such advice on the last copy loses the store. */
    @Test
    void aNodeAdvisesAnEmptyDirectoryOnlyWhereTheDataAreKnownToBeElsewhere() throws IOException {
        Pattern advice = Pattern.compile("empty (--data-dir|(data )?director)");
        try (Stream<Path> files = Files.walk(ROOT.resolve("server/node/src/main/java"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".java"))
                            .filter(file -> advice.matcher(code(file).replaceAll("\"\\s*\\+ \"", ""))
                                    .find())
                            .map(file -> String.valueOf(file.getFileName()).replace(".java", "")))
                    .containsExactlyInAnyOrder(
                            // Another member has answered, or has the history that the operator may choose.
                            "KnownDisks",
                            "NewerDisk",
                            "PeerAdmission",
                            "RefusedDisk",
                            "RestoredMembers",
                            // The directory is etcd's, and stays.
                            "MistakenDirectory");
        }
    }

    private static String code(Path file) {
        try {
            return COMMENT.matcher(Files.readString(file)).replaceAll("");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
