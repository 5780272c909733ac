package io.mandate.server.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(120)
class DirectoryLockTest {
    @TempDir
    Path root;

    /** Locks the directory that its argument names, and prints the result. */
    public static final class OtherProcess {
        private OtherProcess() {}

        public static void main(String[] arguments) throws IOException {
            System.out.println(DirectoryLock.tryAcquire(Path.of(arguments[0])).isPresent() ? "acquired" : "is in use");
        }
    }

    private static String inAnotherProcess(Path directory) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        OtherProcess.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static void assertInUse(Path directory) throws IOException {
        assertThat(DirectoryLock.tryAcquire(directory)).isEmpty();
    }

    @Test
    void aRefusalInTheSameProcessDoesNotLetAnotherProcessIn() throws IOException {
        Path directory = Files.createDirectory(root.resolve("data"));
        Path link = Files.createSymbolicLink(root.resolve("link"), directory);

        DirectoryLock first = DirectoryLock.tryAcquire(directory).orElseThrow();
        try (first) {
            for (Path name : List.of(directory, link, directory)) {
                assertInUse(name);
            }
            assertThat(inAnotherProcess(directory)).contains("is in use");
        }
        DirectoryLock second = DirectoryLock.tryAcquire(link).orElseThrow();
        try (second) {
            assertInUse(directory);
            first.close(); // once more, which must not touch the lock of its successor
            assertThat(inAnotherProcess(directory)).contains("is in use");
        }
        assertThat(inAnotherProcess(directory)).contains("acquired");
    }

    @Test
    void aDirectoryThatIsMadeAgainAfterARefusalGetsALockOfItsOwn() throws IOException {
        DirectoryLock first = DirectoryLock.tryAcquire(root).orElseThrow();
        try (first) {
            assertInUse(root);
        }
        Files.delete(root.resolve("lock"));

        DirectoryLock second = DirectoryLock.tryAcquire(root).orElseThrow();
        try (second) {
            assertThat(inAnotherProcess(root)).contains("is in use");
        }
    }
}
