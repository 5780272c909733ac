package io.mandate.election.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theEncodingAndItsMarkChangeNothing(String charset, @TempDir Path directory) throws IOException {
        for (String mark : List.of("", "\uFEFF")) {
            Path file =
                    Files.writeString(directory.resolve("secret"), mark + "\r\n sécret \r\n", Charset.forName(charset));

            assertThat(oneLineIn(file).lines()).containsExactly(" sécret ");
        }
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
