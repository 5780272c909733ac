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
    private static TextFile of(String text, String charset) {
        return TextFile.of("input", text.getBytes(Charset.forName(charset)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theEncodingAndItsMarkChangeNothing(String charset) {
        for (String mark : List.of("", "\uFEFF")) {
            TextFile file = of(mark + " sécret \r\nmore", charset);

            assertThat(file.text()).isEqualTo(" sécret \r\nmore");
            assertThat(file.firstLine()).isEqualTo(" sécret ");
            assertThat(of(mark, charset).firstLine()).isEmpty();
        }
    }

    @Test
    void latin1IsRefusedWhereItCounts() {
        TextFile file = of("first\nsécond", "ISO-8859-1");

        assertThatThrownBy(file::text).hasMessageContainingAll("input, line 2", "save it as UTF-8");
        assertThat(file.lenientText()).isEqualTo("first\ns" + TextFile.UNREADABLE + "cond");
        assertThat(file.firstLine()).isEqualTo("first");
        assertThatThrownBy(of("sécret", "ISO-8859-1")::firstLine).hasMessageContaining("line 1");
    }

    @Test
    void whatFollowsTheFirstLineMayBeAnyBytes() {
        assertThat(of("first\n\0", "UTF-8").firstLine()).isEqualTo("first");
        assertThat(of("first\ré", "ISO-8859-1").firstLine()).isEqualTo("first");
    }

    @Test
    void everyCharacterOfUtf8CanBePartOfASecret() {
        assertThat(of("se\uFFFDcret\n", "UTF-8").firstLine()).isEqualTo("se\uFFFDcret");
        assertThat(of("user:se\0cret\r\n\uFFFD", "UTF-8").lines()).containsExactly("user:se\0cret", "\uFFFD");
    }

    @Test
    void utf32IsRefused() {
        assertThatThrownBy(of("text", "UTF-32LE")::firstLine).hasMessageContaining("zero bytes");
        assertThatThrownBy(of("text", "UTF-32LE")::lines).hasMessageContaining("zero bytes");
        assertThatThrownBy(of("\uFEFFtext", "UTF-32LE")::text).hasMessageContaining("zero bytes");
    }

    @Test
    void aFileThatCannotBeReadIsNamedWithTheCause(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("file");
        assertThatThrownBy(() -> TextFile.read(file, 4)).hasMessageContainingAll(file.toString(), "no such file");

        Files.writeString(file, "four");
        assertThat(TextFile.read(file, 4).text()).isEqualTo("four");
        assertThatThrownBy(() -> TextFile.read(file, 3)).hasMessageContaining("more than 3 bytes");
    }
}
