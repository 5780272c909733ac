package io.mandate.server.migration;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown during a migration if a file of release 5c16062 is missing or malformed. */
final class DamageException extends IOException {
    private static final long serialVersionUID = 1L;

    DamageException(Path file, String problem) {
        super(file + " is damaged: " + problem);
    }
}
