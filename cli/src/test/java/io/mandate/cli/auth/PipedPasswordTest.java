package io.mandate.cli.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.cli.exit.SettingException;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PipedPasswordTest {
    /** In UTF-16, one byte of Ċ is that of a line feed. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void onlyTheFirstLineIsReadInEachEncoding(String name) {
        Charset charset = Charset.forName(name);
        for (String line : List.of("seĊret\n", "\uFEFFseĊret\n", "\uFEFFseĊret\r\n", "seĊret")) {
            assertThat(PipedPassword.read(new ByteArrayInputStream(line.getBytes(charset))))
                    .isEqualTo("seĊret");
        }
        ByteArrayInputStream twoLines = new ByteArrayInputStream("one\ntwo".getBytes(charset));
        assertThat(PipedPassword.read(twoLines)).isEqualTo("one");
        assertThat(twoLines.readAllBytes()).isEqualTo("two".getBytes(charset));
    }

    @Test
    void latin1SetsNoOtherPassword() {
        byte[] line = "sécret\n".getBytes(StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> PipedPassword.read(new ByteArrayInputStream(line)))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("UTF-8");
    }
}
