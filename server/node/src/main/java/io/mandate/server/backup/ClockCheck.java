package io.mandate.server.backup;

import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the system clock is plausible before a restore. The restored revision is derived from the time (see
 * {@link RevisionClock}), so a wrong clock could repeat fencing tokens. The clock is refused if it is behind the
 * backup's time or revision, or years ahead.
 */
final class ClockCheck {
    /** The greatest plausible age of a backup. If a backup seems older, it is more likely that the clock is wrong. */
    private static final Duration AGE_MAX = Duration.ofDays(5 * 365);

    static final String ABOVE_TOKEN = "restore with --above-token N, where N is the largest fencing token that any"
            + " guard has seen (docs/server/backup.md)";

    private ClockCheck() {}

    /** The microseconds since 1970; 0 for an earlier time. */
    static long micros(Instant time) {
        return Math.max(
                0, TimeUnit.SECONDS.toMicros(time.getEpochSecond()) + TimeUnit.NANOSECONDS.toMicros(time.getNano()));
    }

    /** Returns why tokens could repeat or fall if a keyspace finished its restore now, with the remedy. */
    static Optional<String> objection(RestorePlan restorePlan, RevisionClock clock, long revision, Instant now) {
        if (!restorePlan.reliesOnClock()) {
            return Optional.empty();
        }
        return faultOfTime(Instant.EPOCH.plus(restorePlan.savedMicros(), ChronoUnit.MICROS), now)
                .or(() -> faultOfRevision(clock, revision, now))
                .map(fault -> fault + ". Set the clock. If it is right, " + ABOVE_TOKEN);
    }

    /**
     * Returns why the current time is implausible for data that were written at {@code written}; empty if it is
     * plausible.
     *
     * @param written {@link Instant#EPOCH} if that time is unknown
     */
    static Optional<String> faultOfTime(Instant written, Instant now) {
        if (now.isBefore(written)) {
            return Optional.of(shows(now) + "which is before the data were written, at " + written);
        }
        if (written.isAfter(Instant.EPOCH) && now.isAfter(written.plus(AGE_MAX))) {
            return Optional.of(shows(now) + "more than " + AGE_MAX.toDays() + " days after the data were written, at "
                    + written + ": if it is ahead, a later restore would lower the tokens");
        }
        return Optional.empty();
    }

    private static Optional<String> faultOfRevision(RevisionClock clock, long revision, Instant now) {
        long reached = clock.at(micros(now));
        if (reached <= revision) {
            return Optional.of(shows(now) + "which stands for revision " + reached + ", but the data have revision "
                    + revision + ": the clock is behind their last restore, or their revisions have outrun it");
        }
        return RevisionClock.INITIAL.at(micros(now)) >= RevisionClock.WIDE
                ? Optional.of(shows(now) + "so far ahead that revisions would have more than 14 digits")
                : Optional.empty();
    }

    private static String shows(Instant now) {
        return "the clock shows about " + now.truncatedTo(ChronoUnit.SECONDS) + ", ";
    }
}
