package io.mandate.example.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guide quotes the example as it is compiled and tested. */
class GuideTest {
    private static final Path GUIDE = Path.of("../../docs/library/guards/custom.md");
    private static final Path EXAMPLE = Path.of("src", "test", "java", "io", "mandate", "example", "guard");

    @ParameterizedTest
    @ValueSource(strings = {"Document", "Documents"})
    void theGuideQuotesTheExampleAsItIs(String example) throws IOException {
        String source = Files.readString(EXAMPLE.resolve(example + ".java"));
        String declaration = source.substring(source.indexOf("\n/**") + 1).strip();
        assertThat(Files.readString(GUIDE)).contains(declaration);
    }

    @Test
    void theGuideQuotesTheUpdateAsItIs() throws IOException {
        String source = Files.readString(EXAMPLE.resolve("DocumentGuard.java"));
        int begin = source.indexOf("    public <T");
        String method = source.substring(begin, source.indexOf("\n\n", begin)).stripIndent();
        assertThat(Files.readString(GUIDE)).contains(method);
    }
}
