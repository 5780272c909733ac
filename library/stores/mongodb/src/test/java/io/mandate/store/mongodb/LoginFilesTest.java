package io.mandate.store.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCredential;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoginFilesTest {
    @TempDir
    Path directory;

    private MongoClientSettings settings(String user, String password, Charset charset) throws IOException {
        Map<String, String> environment = Map.of(
                Address.USER + "_FILE",
                Files.writeString(directory.resolve("user"), user, charset).toString(),
                Address.PASSWORD + "_FILE",
                Files.writeString(directory.resolve("password"), password, charset)
                        .toString());
        return Address.parse("mongodb://a/app", Duration.ofMinutes(1), environment, (name, type) -> List.of())
                .settings();
    }

    @Test
    void theFirstLineIsTheValueWithItsSpaces() throws IOException {
        for (String mark : List.of("", "\uFEFF")) {
            for (String end : List.of("", "\n", "\r\n\r\n", "\nrotated on Monday\n")) {
                MongoClientSettings settings =
                        settings(mark + "billing" + end, mark + " sécret " + end, StandardCharsets.UTF_8);

                assertThat(settings.getCredential())
                        .isEqualTo(MongoCredential.createCredential("billing", "app", " sécret ".toCharArray()));
            }
        }
    }

    @Test
    void latin1IsRefusedWithoutThePassword() {
        assertThatThrownBy(() -> settings("billing", "sécret", StandardCharsets.ISO_8859_1))
                .hasMessageContainingAll("MANDATE_MONGODB_PASSWORD_FILE", "save it as UTF-8")
                .hasMessageNotContaining("cret");
    }
}
