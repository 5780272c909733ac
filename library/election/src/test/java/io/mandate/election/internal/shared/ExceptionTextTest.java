package io.mandate.election.internal.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExceptionTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            GET https://api.example/v1/x failed: status=402 | GET https://api.example/… failed: status=402
            for "https://a.example/x?k=S": "limit=100"      | for "https://a.example/…": "limit=100"
            https://h.example/my files/S is gone            | https://h.example/… is gone
            https:\\/\\/h.example\\/S                       | https://h.example/…
            amqp://app:12#S@mq                              | amqp://…
            redis://:S@[::1]:6379                           | redis://[::1]:6379
            jdbc:sqlserver://db;password=p@S                | jdbc:sqlserver://db/…
            jdbc:oracle:thin:scott/S@db:1521:x              | jdbc:oracle:…
            """)
    void aUrlKeepsOnlyItsHost(String message, String stored) {
        assertThat(ExceptionText.of(new Exception(message))).isEqualTo("java.lang.Exception: " + stored);
    }

    @Test
    void aMalformedUrlIsCutAsAWhole() {
        assertThat(ExceptionText.of(catchThrowable(() -> URI.create("https://a.example/?q=a b c&key=SECRET"))))
                .contains("a.example")
                .doesNotContain("SECRET");
    }
}
