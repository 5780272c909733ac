package io.mandate.server.migration;

import java.io.IOException;
import java.nio.file.Path;

/** An old file is missing, or does not contain what its format requires. */
final class DamageException extends IOException {
    private static final long serialVersionUID = 1L;

    DamageException(Path file, String problem) {
        super(file + " is damaged: " + problem);
    }
}
