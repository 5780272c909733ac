package io.mandate.console.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsoleFilesTest {
    /** A browser runs no script of the page if a single module is missing. */
    @Test
    void eachFileOfThePageIsServed() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/main/resources/io/mandate/console/page"))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .hasSameElementsAs(ConsoleFiles.byPath().values());
        }
    }
}
