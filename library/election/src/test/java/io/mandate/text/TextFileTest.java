package io.mandate.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
    private static String decode(String text, String charset) {
        return TextFile.decode("input", text.getBytes(Charset.forName(charset)));
    }

    @ParameterizedTest
    @ValueSource(strings = {" sécret ", " sécret \nmore", "\uFEFF sécret \r\nmore\r\n"})
    void aFileOfNotepadHasTheSameFirstLine(String content, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), content);

        assertThat(TextFile.firstLine(file, 100)).isEqualTo(" sécret ");
    }

    @Test
    void aTextLosesOnlyItsMark() {
        assertThat(decode("\uFEFF\ta\uFFFD \r\n", "UTF-8")).isEqualTo("\ta\uFFFD \r\n");
        assertThat(decode("\uFEFF", "UTF-8")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void wideEncodingsAreRefusedWithAndWithoutAMark(String charset) {
        for (String text : List.of("secret", "\uFEFFsecret", "sécret\r\n", "пароль")) {
            assertThatThrownBy(() -> decode(text, charset))
                    .hasMessageContainingAll("input", "UTF-16", "save it as UTF-8")
                    .hasMessageNotContaining("cret");
        }
    }

    @Test
    void latin1IsRefusedWithItsLine() {
        assertThatThrownBy(() -> decode("first\r\nécond\nthird", "ISO-8859-1"))
                .hasMessageContainingAll("input, line 2", "Latin-1", "save it as UTF-8");
        assertThatThrownBy(() -> decode("café", "ISO-8859-1")).hasMessageContaining("line 1");
    }

    @Test
    void aFileThatCannotBeReadIsNamedWithTheCause(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("file");
        assertThatThrownBy(() -> TextFile.read(file, 4)).hasMessageContainingAll(file.toString(), "no such file");

        Files.writeString(file, "four");
        assertThat(TextFile.read(file, 4)).isEqualTo("four");
        assertThatThrownBy(() -> TextFile.read(file, 3)).hasMessageContaining("more than 3 bytes");
    }
}
