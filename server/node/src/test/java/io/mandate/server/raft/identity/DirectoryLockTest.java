package io.mandate.server.raft.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.raft.IdentityException;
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
            try {
                DirectoryLock.acquire(Path.of(arguments[0])).close();
                System.out.println("acquired");
            } catch (IdentityException refused) {
                System.out.println(refused.getMessage());
            }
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

    private static void assertInUse(Path directory) {
        assertThatThrownBy(() -> DirectoryLock.acquire(directory).close())
                .isInstanceOf(IdentityException.class)
                .hasMessageContaining(directory + " is in use");
    }

    @Test
    void aRefusalInTheSameProcessDoesNotLetAnotherProcessIn() throws IOException {
        Path directory = Files.createDirectory(root.resolve("data"));
        Path link = Files.createSymbolicLink(root.resolve("link"), directory);

        DirectoryLock first = DirectoryLock.acquire(directory);
        try (first) {
            List.of(directory, link, directory).forEach(DirectoryLockTest::assertInUse);
            assertThat(inAnotherProcess(directory)).contains("is in use");
        }
        DirectoryLock second = DirectoryLock.acquire(link);
        try (second) {
            assertThat(inAnotherProcess(directory)).contains("is in use");
        }
        assertThat(inAnotherProcess(directory)).contains("acquired");
    }

    @Test
    void aDirectoryThatIsMadeAgainAfterARefusalGetsALockOfItsOwn() throws IOException {
        DirectoryLock first = DirectoryLock.acquire(root);
        try (first) {
            assertInUse(root);
        }
        Files.delete(root.resolve("lock"));

        DirectoryLock second = DirectoryLock.acquire(root);
        try (second) {
            assertThat(inAnotherProcess(root)).contains("is in use");
        }
    }
}
