package io.mandate.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * Holds a value that is loaded from files, such as a key manager, and loads it again when {@link #reload} finds that
 * the files have changed. While the files are unusable, for example when a certificate has been replaced but its key
 * has not, the last good value stays. File contents are compared, because modification times do not show every change.
 * Thread-safe.
 */
public final class Reloading<T> {
    private final List<Path> files;
    private final Supplier<T> loader;
    private List<String> contents;
    private volatile T value;

    /**
     * Loads the first value.
     *
     * @param loader throws {@link IllegalArgumentException} if the files cannot be used; so does this constructor
     */
    public Reloading(List<Path> files, Supplier<T> loader) {
        this.files = List.copyOf(files);
        this.loader = loader;
        this.contents = contents(files);
        this.value = loader.get();
    }

    /** The last good value. Never blocks. */
    public T get() {
        return value;
    }

    /**
     * Loads the value again if the files have changed, and returns whether it did.
     *
     * @throws IllegalArgumentException if they cannot be used, once for each change
     */
    public synchronized boolean reload() {
        List<String> present = contents(files);
        if (present.equals(contents)) {
            return false;
        }
        contents = present;
        value = loader.get();
        return true;
    }

    private static List<String> contents(List<Path> files) {
        return files.stream().map(Reloading::contentOrNothing).toList();
    }

    private static String contentOrNothing(Path file) {
        try {
            return PemFiles.content(file);
        } catch (IllegalArgumentException unreadable) {
            return ""; // the loader says why
        }
    }
}
