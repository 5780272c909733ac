package io.mandate.server.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks a restore against the newer backups in the same directory. If one of them has reached the revision from which
 * the restored store would continue, fencing tokens would repeat, and the restore is refused.
 *
 * <p>The newer backups are never used to choose a higher revision: each member may see different files, and all must
 * start with the same state.
 */
final class LaterBackups {
    /** Limits the search, because the backup may be in a directory with many other files. */
    private static final int FILES_MAX = 10_000;

    private record Later(Path file, List<Long> revisions) {}

    private final List<Later> backups;

    private LaterBackups(List<Later> backups) {
        this.backups = backups;
    }

    /** Finds the newer backups in the directory of {@code backup}. Unreadable files are ignored. */
    static LaterBackups beside(BackupFile backup) {
        try (Stream<Path> files = Files.list(backup.file().toAbsolutePath().getParent())) {
            return new LaterBackups(files.limit(FILES_MAX)
                    .filter(Files::isRegularFile)
                    .map(file -> new Later(file, BackupFile.revisionsIfLater(file, backup.taken())))
                    .filter(later -> later.revisions().size() == backup.groups())
                    .toList());
        } catch (IOException | UncheckedIOException unreadable) {
            return new LaterBackups(List.of());
        }
    }

    /** Returns why a group must not go on from a revision, with the remedy. */
    Optional<String> objection(int group, long revision) {
        return backups.stream()
                .max(Comparator.comparing(later -> later.revisions().get(group)))
                .filter(later -> later.revisions().get(group) >= revision)
                .map(later -> "group " + group + " would go on from revision " + revision + ", but the later snapshot "
                        + later.file() + " has revision " + later.revisions().get(group) + ". If that is of another"
                        + " store, move one of the files to another directory. Otherwise check the clock, and "
                        + ClockCheck.ABOVE_TOKEN + ", and no less than that revision");
    }
}
