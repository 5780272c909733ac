package com.example.recipes;

import io.mandate.spring.boot.LeaderOnly;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Imports each file of a directory that all instances share. */
@Component
class FileImport {
    private final Inputs inputs;
    private final JdbcTemplate jdbc;
    private final Path inbox;

    FileImport(Inputs inputs, JdbcTemplate jdbc, @Value("${inbox}") String inbox) {
        this.inputs = inputs;
        this.jdbc = jdbc;
        this.inbox = Path.of(inbox);
    }

    @Scheduled(cron = "0 0 * * * *")
    @LeaderOnly
    void importFiles() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(inbox, "*.csv")) {
            for (Path file : files) {
                List<String> lines = Files.readAllLines(file);
                inputs.processOnce(file.getFileName().toString(), () -> lines.forEach(this::store));
                Files.deleteIfExists(file);
            }
        }
    }

    private void store(String line) {
        jdbc.update("INSERT INTO imported_line (line) VALUES (?)", line);
    }
}
