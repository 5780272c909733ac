package io.mandate.store.jdbc;

import io.mandate.text.TextFile;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;

/**
 * Opens database connections with the password or token in the first line of a file. The file is read for each new
 * connection, so that another program can rotate the password.
 */
record PasswordFile(Path file) {
    /** The size limit of the file. An IAM token has a few thousand bytes. */
    private static final int BYTES_MAX = 65_536;

    private static final String REMEDY =
            "; name a file whose first line is the password, and replace it by renaming another one";

    /**
     * Returns a login like {@link Login#at}, which reads the password from the file for each new connection.
     *
     * @throws IllegalArgumentException if the file cannot be read now, or its first line is empty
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
        String line;
        try {
            line = TextFile.firstLine(file, BYTES_MAX);
        } catch (IllegalArgumentException unreadable) {
            throw new IllegalArgumentException("the password file " + unreadable.getMessage() + REMEDY, unreadable);
        }
        if (line.isEmpty()) {
            throw new IllegalArgumentException("the password file " + file + " has an empty first line" + REMEDY);
        }
        return line;
    }
}
