package io.mandate.server.backup;

import java.nio.file.Path;
import java.time.Duration;

/**
 * When a node saves backups by itself, and which it keeps. The newest one is never deleted.
 *
 * @param directory on another disk than the data; nodes may share it
 * @param interval 1 s to a year
 * @param filesMax how many of this node's to keep, 1 or more
 * @param ageMax older ones are deleted; zero for no limit
 */
public record BackupSchedule(Path directory, Duration interval, int filesMax, Duration ageMax) {
    public BackupSchedule {
        if (interval.toSeconds() < 1 || interval.toDays() > 365) {
            throw new IllegalArgumentException(
                    "the interval of snapshots (--snapshot-schedule) must be a second to a year");
        }
        if (filesMax < 1 || ageMax.isNegative()) {
            throw new IllegalArgumentException("--snapshot-keep must keep 1 snapshot or more, not " + filesMax);
        }
    }
}
