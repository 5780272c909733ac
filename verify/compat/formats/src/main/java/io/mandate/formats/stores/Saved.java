package io.mandate.formats.stores;

import java.io.Closeable;
import java.nio.file.Path;

/** Something whose content can become a fixture. It begins empty. */
public interface Saved extends Closeable {
    void save(Path fixture) throws Exception;

    void load(Path fixture) throws Exception;
}
