package io.mandate.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    @TempDir
    private Path directory;

    private final ExecutorService writer = Executors.newSingleThreadExecutor();

    private void awaitWritten() {
        CompletableFuture.runAsync(() -> {}, writer).join();
    }

    @Test
    void tenFilesAreKept() throws IOException {
        try (AuditLog log = new AuditLog(directory.resolve("audit"), 1, writer)) {
            for (int i = 0; i < 12; i++) {
                log.add("line " + i);
                awaitWritten();
            }
        }
        assertThat(directory.resolve("audit")).hasContent("line 11");
        assertThat(directory.resolve("audit.9")).hasContent("line 2");
        assertThat(directory.resolve("audit.10")).doesNotExist();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("audit"))))
                .isEqualTo("rw-------");
    }

    @Test
    void aDiskThatHangsOrFailsCostsLinesAndTheFileSaysHowMany() throws IOException {
        Path file = directory.resolve("audit");
        CompletableFuture<Void> disk = new CompletableFuture<>();
        writer.execute(disk::join);
        try (AuditLog log = new AuditLog(file, Long.MAX_VALUE, writer)) {
            IntStream.range(0, 5).forEach(i -> log.add("x".repeat(AuditLog.WAITING_CHARS_MAX / 2)));
            assertThat(log.dropped()).isEqualTo(4);
            Files.delete(file);
            Files.createDirectory(file);
            disk.complete(null);
            awaitWritten();
            Files.delete(file);
            log.add("later");
            awaitWritten();
        }
        assertThat(file).content().contains("later", "\"dropped\":5");
    }
}
