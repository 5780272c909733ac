package io.mandate.election.guard.file;

import io.mandate.election.guard.GuardException;
import java.nio.file.Path;

/**
 * Thrown if the newest version of a guarded file is damaged on the disk. The guard refuses all reads and writes until
 * that version is restored from a backup or removed.
 *
 * @apiNote For applications.
 */
public final class FileDamagedException extends GuardException {
    private static final long serialVersionUID = 1L;

    FileDamagedException(Path file, String how) {
        super(
                file + " is damaged: " + how
                        + ". Stop all writers, then restore this file from a backup, or remove it to go back to the"
                        + " version before",
                null);
    }
}
