package io.mandate.server.backup;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The schedule and retention of a node's automatic backups. The newest backup is never deleted.
 *
 * @param directory the directory for the backups, which should be on another disk than the data. Several nodes may
 *     share it
 * @param interval the time between backups, from 1 s to one year
 * @param filesMax the number of this node's backups to keep, at least 1
 * @param ageMax the age after which a backup is deleted, or zero for no limit. Even if the clock jumps, this limit
 *     keeps at least the newest {@code ageMax / interval} backups
 * @apiNote For applications.
 */
public record BackupSchedule(Path directory, Duration interval, int filesMax, Duration ageMax) {
    /**
     * Creates the settings.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public BackupSchedule {
        if (interval.toSeconds() < 1 || interval.toDays() > 365) {
            throw new IllegalArgumentException(
                    "the interval of snapshots (--snapshot-schedule) must be a second to a year, not " + interval);
        }
        if (filesMax < 1) {
            throw new IllegalArgumentException("--snapshot-keep must keep 1 snapshot or more, not " + filesMax);
        }
        if (ageMax.isNegative()) {
            throw new IllegalArgumentException(
                    "the age at which snapshots are deleted must be positive, or zero for no limit, not " + ageMax);
        }
    }
}
