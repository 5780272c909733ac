package io.mandate.election.internal.shared.integration;

import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import io.mandate.text.TextFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads passwords or tokens from a file that may be replaced while the process runs. The file is in UTF-8, with or
 * without a byte order mark, and has at most {@value #BYTES_MAX} bytes. No message shows the content of the file. This
 * class is thread-safe.
 */
public final class SecretFile {
    /** The maximum size of the file, in bytes. */
    public static final int BYTES_MAX = 65_536;

    private static final Logger LOG = LoggerFactory.getLogger(SecretFile.class);

    private final Path file;
    private final String form;
    private final Predicate<List<String>> isValid;
    private List<String> last = List.of();
    private boolean hasWarned;

    /**
     * Creates a reader for the file, without reading the file yet.
     *
     * @param form a description of the required content for messages, such as "one line with a token"
     * @param isValid a test of whether the lines have the required form; it receives at least one line
     */
    public SecretFile(Path file, String form, Predicate<List<String>> isValid) {
        this.file = file;
        this.form = form;
        this.isValid = isValid;
    }

    /**
     * Reads the file, and returns its lines that are not blank. This method blocks. A file may be missing or empty
     * while it is being replaced, so if the file is unreadable or invalid, this method returns the last valid lines,
     * and logs one warning until the file is valid again.
     *
     * @throws StoreException if the file is unreadable or invalid, and no earlier call has read valid lines
     */
    public synchronized List<String> lines() {
        try {
            last = read();
            hasWarned = false;
        } catch (StoreException unusable) {
            if (last.isEmpty()) {
                throw unusable;
            }
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "credentials-not-renewed consequence=\"the last valid secret is used\" cause=\"{}\"",
                        LogText.escaped(unusable.getMessage()));
            }
        }
        return last;
    }

    private List<String> read() {
        List<String> lines;
        try {
            lines = TextFile.read(file, BYTES_MAX)
                    .lines()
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
