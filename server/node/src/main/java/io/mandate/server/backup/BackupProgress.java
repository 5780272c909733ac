package io.mandate.server.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that scheduled backups are stuck in a file operation, as on a hanging network mount. The backup thread
 * announces each operation, and a timer logs a warning if one lasts for five seconds. Thread-safe.
 */
final class BackupProgress {
    private static final Logger LOG = LoggerFactory.getLogger(BackupProgress.class);

    /**
     * How often {@link #poll} must be called. Time is measured in polls, so a pause of the process is not taken for a
     * stall.
     */
    static final Duration POLL = Duration.ofSeconds(1);

    static final int STALLED_POLLS = 5;

    /**
     * The number of polls after which the warning is repeated. It is repeated because no backup is saved during a
     * stall.
     */
    private static final long WARNING_POLLS = TimeUnit.MINUTES.toSeconds(10);

    private Path directory = Path.of("");

    /** The name of the file operation in progress; empty if there is none. */
    private String operation = "";

    private long polls;

    /** Records that the backup thread has ended its previous operation, and begins another in a directory. */
    void begin(String next, Path in) {
        long waitedSeconds;
        Path before;
        synchronized (this) {
            waitedSeconds = stalledSeconds();
            before = directory;
            directory = in;
            operation = next;
            polls = 0;
        }
        if (waitedSeconds > 0) {
            LOG.info("backup-stall-ended directory={} seconds={}", before, waitedSeconds);
        }
    }

    /** Records that the backup thread has no file operation in progress. */
    void idle() {
        begin("", Path.of(""));
    }

    synchronized void poll() {
        polls += operation.isEmpty() ? 0 : 1;
        if (polls % WARNING_POLLS == STALLED_POLLS) {
            LOG.warn(
                    "backup-stalled directory={} operation={} seconds={} consequence=\"no backup is saved until the"
                            + " directory answers\" remedy=\"check its disk or file server\"",
                    directory,
                    operation,
                    polls);
        }
    }

    /** For how long the present operation has lasted, if that is a stall; otherwise 0. */
    synchronized long stalledSeconds() {
        return polls < STALLED_POLLS ? 0 : polls;
    }
}
