package io.mandate.store.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;

/** A file whose first line is a password or a token, and that another program replaces from time to time. */
record PasswordFile(Path file) {
    /** Tokens of IAM have a few thousand. */
    private static final int BYTES_MAX = 65_536;

    /**
     * As {@link Login#at}, with the password that the file has at each login.
     *
     * @throws IllegalArgumentException if it has none now
     */
    Login login(String url, Properties given, Duration timeout) {
        read();
        return () -> {
            Properties present = new Properties();
            present.putAll(given);
            try {
                present.setProperty("password", read());
            } catch (IllegalArgumentException unreadable) {
                throw new SQLException(unreadable.getMessage(), "28000", unreadable);
            }
            return Login.at(url, present, timeout).open();
        };
    }

    private String read() {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (IOException failure) {
            throw refusal("cannot be read (" + failure.getClass().getSimpleName() + ")");
        }
        if (bytes.length > BYTES_MAX) {
            throw refusal("has more than " + BYTES_MAX + " bytes");
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        String line = text.substring(text.startsWith("\uFEFF") ? 1 : 0)
                .lines()
                .findFirst()
                .orElse("");
        if (line.isEmpty()) {
            throw refusal("has an empty first line");
        }
        if (line.indexOf('\uFFFD') >= 0 || line.indexOf('\0') >= 0) {
            throw refusal("is not in UTF-8");
        }
        return line;
    }

    private IllegalArgumentException refusal(String fault) {
        return new IllegalArgumentException("the password file " + file + " " + fault
                + ": name a file whose first line is the password in UTF-8, and replace it by renaming another one");
    }
}
