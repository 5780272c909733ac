package io.mandate.server.files;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A small metadata file in the data directory, stored as {@link DurableProperties}. It contains a label with its own
 * name and the directory's unique id, so a file that was swapped, or copied from another node, is detected. Its values
 * stay in memory, so that it can be rewritten if it is damaged. Thread-safe.
 */
public final class SmallFile {
    private static final String LABEL = "this-file";

    private final Path file;
    private final String label;

    /** What the file should contain; null until it has been read or written. */
    private @Nullable Map<String, String> known;

    /**
     * Creates a handle for a file, without reading it.
     *
     * @param disk the unique id (incarnation) of the data directory
     */
    public SmallFile(Path file, UUID disk) {
        this.file = file;
        this.label = file.getFileName() + " of disk " + disk;
    }

    /**
     * Reads the values.
     *
     * @throws DamagedFileException if the file is missing or damaged, or has the label of another file
     */
    public synchronized Map<String, String> read() {
        Map<String, String> values = readChecked();
        known = Map.copyOf(values);
        return values;
    }

    private Map<String, String> readChecked() {
        if (!Files.exists(file)) {
            throw new DamagedFileException(file + " is missing");
        }
        Map<String, String> values = DurableProperties.read(file);
        requireOwnLabel(values.remove(LABEL));
        return values;
    }

    private void requireOwnLabel(@Nullable String found) {
        if (!label.equals(found)) {
            throw new DamagedFileException(file + " is damaged: it should be the file " + label + ", but it is "
                    + (found == null ? "another file" : "the file " + found));
        }
    }

    /** Replaces the file, atomically and durably. */
    public synchronized void write(Map<String, String> values) {
        Map<String, String> labelled = new TreeMap<>(values);
        labelled.put(LABEL, label);
        DurableProperties.write(file, labelled);
        known = Map.copyOf(values);
    }

    /** Replaces one value of a file that has been read. */
    public synchronized void change(String name, String value) {
        Map<String, String> values = new TreeMap<>(Objects.requireNonNull(known));
        values.put(name, value);
        write(values);
    }

    /** Adds the label to a file from an older directory format, and creates the file if it is missing. Idempotent. */
    public synchronized void adopt() {
        Map<String, String> values = DurableProperties.read(file);
        values.remove(LABEL);
        write(values);
    }

    /** Writes the file anew if it is no longer what was last read or written, and reports that. */
    public synchronized void heal(FoundDamage damage) {
        Map<String, String> values = known;
        if (values != null) {
            differenceFrom(values).ifPresent(problem -> {
                damage.report(problem);
                write(values);
            });
        }
    }

    private Optional<String> differenceFrom(Map<String, String> values) {
        try {
            return readChecked().equals(values) ? Optional.empty() : Optional.of(file + " is an older version");
        } catch (DamagedFileException damaged) {
            return Optional.of(damaged.problem());
        } catch (UncheckedIOException unreadable) {
            return FoundDamage.isOfFile(unreadable)
                    ? Optional.of(String.valueOf(unreadable.getMessage()))
                    : Optional.empty();
        }
    }
}
