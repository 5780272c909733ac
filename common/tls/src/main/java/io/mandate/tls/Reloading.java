package io.mandate.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * Something that is made of files, and again when they change. While they cannot be used, as between the exchange of a
 * certificate and that of its key, the last good value stays. Contents are compared, because times of files do not show
 * every change. Thread-safe.
 */
public final class Reloading<T> {
    private final List<Path> files;
    private final Supplier<T> loader;
    private List<String> contents;
    private volatile T value;

    /**
     * Makes the first value.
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
     * Reads the files; returns whether there is a new value.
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
