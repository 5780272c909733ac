package io.mandate.election.spi.retry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogTextTest {
    @Test
    void onlyAPlainWordStaysWithoutQuotes() {
        assertThat(LogText.word("orders/müller-1")).isEqualTo("orders/müller-1");
        assertThat(LogText.word("a token=999")).isEqualTo("\"a token=999\"");
        assertThat(LogText.word("token=999")).isEqualTo("\"token=999\"");
        assertThat(LogText.word("\"a")).isEqualTo("\"\\\"a\"");
        assertThat(LogText.word("")).isEqualTo("\"\"");
    }

    @Test
    void aCauseEndsNeitherItsFieldNorItsLine() {
        assertThat(LogText.escaped("a\" b\r\nc\\")).isEqualTo("a\\\" b\\r\\nc\\\\");
        assertThat(LogText.escaped(Character.toString(0x2028) + Character.toString(0x202e)))
                .isEqualTo("\\u2028\\u202e");
    }
}
