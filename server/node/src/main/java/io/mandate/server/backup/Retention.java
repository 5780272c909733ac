package io.mandate.server.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides which backups are deleted, without trusting the clock. A backup expires by age only when enough others have
 * been saved to fill that age, so a jump of the clock or a long outage does not delete them all. A backup that is dated
 * in the future has an unknown age, and counts as older than the others.
 */
final class Retention {
    private Retention() {}

    /**
     * The times of the backups to delete.
     *
     * @param now the time of the backup that has just been saved, which stays
     * @param saved the times of all backups, including that one
     */
    static List<Instant> expired(BackupSchedule schedule, Instant now, List<Instant> saved) {
        List<Instant> newestFirst = saved.stream()
                .sorted(Comparator.comparing(now::isBefore).thenComparing(Comparator.reverseOrder()))
                .toList();
        return IntStream.range(1, newestFirst.size())
                .filter(newer -> newer >= schedule.filesMax()
                        || isTooOld(schedule, Duration.between(newestFirst.get(newer), now), newer))
                .mapToObj(newestFirst::get)
                .toList();
    }

    private static boolean isTooOld(BackupSchedule schedule, Duration age, int newerBackups) {
        Duration ageMax = schedule.ageMax();
        return !ageMax.isZero()
                && (age.isNegative() || age.compareTo(ageMax) > 0)
                && schedule.interval().multipliedBy(newerBackups).compareTo(ageMax) >= 0;
    }
}
