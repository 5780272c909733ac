package io.mandate.election.internal.shared.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class SecretFileTest {
    private static SecretFile oneLineIn(Path file) {
        return new SecretFile(file, "one line", lines -> lines.size() == 1);
    }

    @Test
    void theLastSecretIsKeptWhileItsFileIsReplaced(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "\uFEFF first \r\n\r\n");
        SecretFile secret = oneLineIn(file);
        assertThat(secret.lines()).containsExactly(" first ");

        Files.delete(file);
        assertThat(secret.lines()).containsExactly(" first ");
        Files.createFile(file);
        assertThat(secret.lines()).containsExactly(" first ");
        Files.writeString(file, "second");
        assertThat(secret.lines()).containsExactly("second");
    }

    @Test
    void aReplacementInUtf16IsReportedOnce(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "first");
        SecretFile secret = oneLineIn(file);
        secret.lines();
        Logger logger = (Logger) LoggerFactory.getLogger(SecretFile.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            Files.writeString(file, "second", StandardCharsets.UTF_16);
            secret.lines();

            assertThat(secret.lines()).containsExactly("first");
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains(file.toString()))
                .singleElement()
                .asString()
                .contains("credentials-not-renewed", "save it as UTF-8");
    }

    @Test
    void aFileThatWasNeverUsableIsNamedWithoutItsContent(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("file");
        SecretFile secret = oneLineIn(file);
        assertThatThrownBy(secret::lines).hasMessageContainingAll(file.toString(), "no such file", "one line");

        Files.writeString(file, "hush\nhush");
        assertThatThrownBy(secret::lines).hasMessageContaining("another form").hasMessageNotContaining("hush");
        Files.writeString(file, "hüsh", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(secret::lines).hasMessageContaining("UTF-8");
        Files.writeString(file, "x".repeat(SecretFile.BYTES_MAX + 1));
        assertThatThrownBy(secret::lines).hasMessageContaining("more than 65536 bytes");
    }
}
