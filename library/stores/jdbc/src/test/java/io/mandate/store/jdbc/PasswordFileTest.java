package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordFileTest {
    private static final String PASSWORD = " sécret";

    private final Path file;

    PasswordFileTest(@TempDir Path directory) {
        file = directory.resolve("password");
    }

    private Login login(String url) {
        return new PasswordFile(file).login(url, new Properties(), Duration.ofMinutes(1));
    }

    @Test
    void theFirstLineIsThePassword() throws IOException, SQLException {
        String url = "jdbc:h2:mem:password-in-file;USER=app";
        // The first connection creates the database, and sets the password that the others need.
        try (Connection first = DriverManager.getConnection(url + ";PASSWORD=" + PASSWORD)) {
            for (String mark : List.of("", "\uFEFF")) {
                Files.writeString(file, mark + PASSWORD + "\r\nrotated on Monday\r\n");

                try (Connection second = login(url).open()) {
                    assertThat(second.getCatalog()).isEqualTo(first.getCatalog());
                }
            }
        }
    }

    @Test
    void latin1IsRefusedWithoutThePassword() throws IOException {
        Files.writeString(file, PASSWORD, StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> login("jdbc:h2:mem:"))
                .hasMessageContainingAll(file.toString(), "save it as UTF-8")
                .hasMessageNotContaining("cret");
    }
}
