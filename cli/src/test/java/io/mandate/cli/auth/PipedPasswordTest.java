package io.mandate.cli.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.cli.exit.SettingException;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PipedPasswordTest {
    @ParameterizedTest
    @ValueSource(strings = {"sécret", "sécret\n", "\uFEFFsécret\r\n"})
    void theMarkAndTheLineEndAreNoPartOfThePassword(String line) {
        assertThat(PipedPassword.read(new ByteArrayInputStream(line.getBytes(StandardCharsets.UTF_8))))
                .isEqualTo("sécret");
    }

    @Test
    void onlyTheFirstLineIsRead() {
        ByteArrayInputStream twoLines = new ByteArrayInputStream("one\ntwo".getBytes(StandardCharsets.UTF_8));

        assertThat(PipedPassword.read(twoLines)).isEqualTo("one");
        assertThat(twoLines).hasContent("two");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16", "UTF-16LE", "UTF-16BE"})
    void anotherEncodingSetsNoOtherPassword(String charset) {
        byte[] line = "sécret\n".getBytes(Charset.forName(charset));

        assertThatThrownBy(() -> PipedPassword.read(new ByteArrayInputStream(line)))
                .isInstanceOf(SettingException.class)
                .hasMessageContainingAll("standard input", "save it as UTF-8");
    }
}
