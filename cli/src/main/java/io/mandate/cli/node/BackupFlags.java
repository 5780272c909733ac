package io.mandate.cli.node;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.exit.SettingException;
import io.mandate.server.backup.BackupSchedule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings for scheduled snapshots. */
final class BackupFlags {
    private static final int FILES_DEFAULT = 24;

    @Option(
            names = "--snapshot-schedule",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Save a snapshot of all groups at this interval, such as 1h.")
    private @Nullable Duration interval;

    @Option(names = "--snapshot-dir", paramLabel = "DIR", description = "Where to, on another disk than the data.")
    private @Nullable Path directory;

    @Option(
            names = "--snapshot-keep",
            paramLabel = "N|AGE",
            split = ",",
            description = "Keep no more than so many, none that are older, or both, as in 48,72h (24).")
    private List<String> keep = new ArrayList<>();

    @Nullable
    BackupSchedule toSchedule() {
        if (interval == null && directory == null && keep.isEmpty()) {
            return null;
        }
        if (interval == null || directory == null || directory.toString().isBlank()) {
            throw new SettingException("scheduled snapshots need both --snapshot-schedule and --snapshot-dir");
        }
        int filesMax = keep.isEmpty() ? FILES_DEFAULT : Integer.MAX_VALUE;
        Duration ageMax = Duration.ZERO;
        for (String limit : keep) {
            try {
                if (limit.matches("\\d{1,9}")) {
                    filesMax = Integer.parseInt(limit);
                } else {
                    ageMax = DurationConverter.parse(limit);
                }
            } catch (IllegalArgumentException unreadable) {
                throw new SettingException("--snapshot-keep: " + unreadable.getMessage());
            }
        }
        return new BackupSchedule(directory, interval, filesMax, ageMax);
    }
}
