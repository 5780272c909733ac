package io.mandate.election.guard.file;

import io.mandate.election.guard.GuardException;
import java.nio.file.Path;

/**
 * The newest version on the disk is not what was written. Until it is repaired, the guard reads nothing and writes
 * nothing.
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
