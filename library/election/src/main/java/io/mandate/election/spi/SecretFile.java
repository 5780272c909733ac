package io.mandate.election.spi;

import io.mandate.election.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * Passwords or tokens in a file that somebody replaces while the process runs. The file is in UTF-8, and has at most
 * {@value #BYTES_MAX} bytes. No message shows its content. Thread-safe.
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
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new StoreException(file + " has more than " + BYTES_MAX + " bytes: name a file with " + form);
            }
            List<String> lines = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .replaceFirst("^\uFEFF", "")
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
            if (lines.isEmpty() || !isValid.test(lines)) {
                throw new StoreException(file + " is empty, or has another form: write " + form + " into it");
            }
            return lines;
        } catch (IOException failed) {
            throw new StoreException(
                    file + " cannot be read (" + failed.getClass().getSimpleName()
                            + "): name a file in UTF-8 that this process may read, with " + form,
                    failed);
        }
    }
}
