package io.mandate.server.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells when the thread of scheduled backups waits for a directory that does not answer. Thread-safe. */
final class BackupProgress {
    private static final Logger LOG = LoggerFactory.getLogger(BackupProgress.class);

    /** How often {@link #look} must be called. Looks are counted, so a pause of the process is no stall. */
    static final Duration LOOK = Duration.ofSeconds(1);

    static final int STALLED_LOOKS = 5;

    /** The warning is repeated, because no backup is saved meanwhile. */
    private static final long WARNING_LOOKS = TimeUnit.MINUTES.toSeconds(10);

    private Path directory = Path.of("");

    /** Empty while the thread waits for no directory. */
    private String operation = "";

    private long looks;

    /** The thread begins an operation on a directory, and has ended the one before. */
    void begin(String next, Path in) {
        long waitedSeconds;
        Path before;
        synchronized (this) {
            waitedSeconds = stalledSeconds();
            before = directory;
            directory = in;
            operation = next;
            looks = 0;
        }
        if (waitedSeconds > 0) {
            LOG.info("backup-stall-ended directory={} seconds={}", before, waitedSeconds);
        }
    }

    /** The thread waits for no directory. */
    void idle() {
        begin("", Path.of(""));
    }

    synchronized void look() {
        looks += operation.isEmpty() ? 0 : 1;
        if (looks % WARNING_LOOKS == STALLED_LOOKS) {
            LOG.warn(
                    "backup-stalled directory={} operation={} seconds={} consequence=\"no backup is saved until the"
                            + " directory answers\" remedy=\"check its disk or file server\"",
                    directory,
                    operation,
                    looks);
        }
    }

    /** For how long the present operation has lasted, if that is a stall; otherwise 0. */
    synchronized long stalledSeconds() {
        return looks < STALLED_LOOKS ? 0 : looks;
    }
}
