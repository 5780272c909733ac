package io.mandate.election.spi;

import io.mandate.election.store.StoreException;
import io.mandate.text.TextFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Passwords or tokens in a file that somebody replaces while the process runs. The file is in UTF-8 or UTF-16, with or
 * without a byte order mark, and has at most {@value #BYTES_MAX} bytes. No message shows its content. Thread-safe.
 */
public final class SecretFile {
    /** The longest file. */
    public static final int BYTES_MAX = 65_536;

    private final Path file;
    private final String form;
    private final Predicate<List<String>> isValid;
    private List<String> last = List.of();

    /**
     * Reads nothing yet.
     *
     * @param form what the file must have, in messages, such as "one line with a token"
     * @param isValid whether the lines, of which there is at least one, have that form
     */
    public SecretFile(Path file, String form, Predicate<List<String>> isValid) {
        this.file = file;
        this.form = form;
        this.isValid = isValid;
    }

    /**
     * Reads the lines that are not blank, which blocks. While a file is replaced, it may be missing or empty: if it
     * cannot be used, the last lines that could are returned.
     *
     * @throws StoreException if the file could never be used
     */
    public synchronized List<String> lines() {
        try {
            last = read();
        } catch (StoreException unusable) {
            if (last.isEmpty()) {
                throw unusable;
            }
        }
        return last;
    }

    private List<String> read() {
        List<String> lines;
        try {
            lines = TextFile.read(file, BYTES_MAX).lines().stream()
                    .filter(line -> !line.isBlank())
                    .toList();
        } catch (IllegalArgumentException unreadable) {
            Throwable cause = Objects.requireNonNullElse(unreadable.getCause(), unreadable);
            throw new StoreException(unreadable.getMessage() + "; name a file with " + form, cause);
        }
        if (lines.isEmpty() || !isValid.test(lines)) {
            throw new StoreException(file + " is empty, or has another form: write " + form + " into it");
        }
        return lines;
    }
}
