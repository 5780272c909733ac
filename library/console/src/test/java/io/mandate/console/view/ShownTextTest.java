package io.mandate.console.view;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShownTextTest {
    @Test
    void bytesThatAreNoTextStayApart() {
        assertThat(ShownText.of(new byte[] {'a', (byte) 0xff, (byte) 0xfe, 'b', (byte) 0xc3}, 9)
                        .codePoints())
                .containsExactly(0x61, 0x10ffff, 0x10fffe, 0x62, 0x10ffc3);
        assertThat(ShownText.of(Character.toString(0x10ffff).getBytes(UTF_8), 9).codePoints())
                .containsExactly(0x10fff4, 0x10ff8f, 0x10ffbf, 0x10ffbf);
    }

    @Test
    void aLongTextIsCutBetweenCharacters() {
        assertThat(ShownText.of("aüü".getBytes(UTF_8), 4)).isEqualTo("aü… (5 bytes)");
        assertThat(ShownText.of(new byte[0], 4)).isEmpty();
    }
}
