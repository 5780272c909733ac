package io.mandate.verify.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The fuzzed parsers are those of the present code, and the long verification runs each. */
class CompletenessTest {
    private static final Path ROOT = Path.of("../..");

    /** These only write texts, or hold values. */
    private static final List<String> NO_PARSERS = List.of(
            "AnswerText",
            "BodyLimitText",
            "ExceptionText",
            "FailureText",
            "JobRecord",
            "LogText",
            "PayloadText",
            "ShownText",
            "SqlText",
            "TermRecord");

    /** The page on verification names these under "What is not covered". */
    private static final List<String> NOT_FUZZED = List.of("FenceRecord", "OutcomesCodec");

    @Test
    void theLongPlanRunsEachParserOnce() throws IOException {
        Stream<Parser> planned = Pattern.compile("fuzz ([a-z,]+) \\d")
                .matcher(Files.readString(ROOT.resolve("verify/plans/long")))
                .results()
                .flatMap(step -> Parser.named(step.group(1)).stream());

        assertThat(planned).containsExactlyInAnyOrder(Parser.values());
    }

    @Test
    void theListsOfClassesFollowTheProduct() throws IOException {
        List<String> listed = Stream.concat(
                        Stream.of(Parser.values()).map(Parser::classes), Stream.of(NO_PARSERS, NOT_FUZZED))
                .flatMap(List::stream)
                .toList();
        List<String> classes = new ArrayList<>();
        for (String part : List.of("common", "library", "server")) {
            addClasses(ROOT.resolve(part), classes);
        }

        assertThat(listed).as("a class was renamed or deleted").isSubsetOf(classes);
        assertThat(classes)
                .filteredOn(name -> name.matches(".*(Codec|Decoder|Parser|Record|Text)"))
                .as("give a new parser a form in Parser, or list it in this test")
                .isSubsetOf(listed);
    }

    /** Stays out of the directories that other builds may be writing. */
    private static void addClasses(Path directory, List<String> classes) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                String name = child.getFileName().toString();
                if (name.endsWith(".java")) {
                    classes.add(name.replace(".java", ""));
                } else if (Files.isDirectory(child) && !name.equals("target") && !child.endsWith("src/test")) {
                    addClasses(child, classes);
                }
            }
        }
    }
}
