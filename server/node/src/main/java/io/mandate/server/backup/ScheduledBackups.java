package io.mandate.server.backup;

import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.PinRevokedException;
import io.mandate.server.files.DiskFault;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicationException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves backups on a thread of its own, as {@code TIME-MEMBER.snapshot}, so that the last name is the newest. Stale or
 * empty backups must not push out good ones: none is saved while the node is cut off or the store is new, and only this
 * member's files are deleted.
 *
 * <p>The directory may hang in any call. Only that one thread uses it, and nobody waits for the thread or interrupts
 * it.
 */
public final class ScheduledBackups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledBackups.class);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Duration RETRY = Duration.ofMinutes(1);

    private static final int COPIED_BYTES = 256 << 10;

    /** Writes a complete and durable file, as {@link PrivateFiles#write} does. */
    interface Disk {
        void write(Path file, PrivateFiles.Content content) throws IOException;
    }

    private final BackupSchedule schedule;
    private final List<? extends Replica> replicas;
    private final String suffix;
    private final Disk disk;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, new DefaultThreadFactory("backups", true), new ThreadPoolExecutor.DiscardPolicy());
    private final BackupProgress progress = new BackupProgress();
    private final LongAdder failures = new LongAdder();
    private volatile Instant latest = Instant.EPOCH;
    private volatile @Nullable Backup underWay;

    /**
     * Whether backups are first written to a temporary file. It is set when the directory was so slow that a backup's
     * pin was revoked to free memory for clients' writes.
     */
    private boolean spools;

    /**
     * Whether the directory has been created and cleaned. It is not created again, because a share that is unmounted
     * later would otherwise be replaced in silence by a directory on the node's own disk.
     */
    private boolean isPrepared;

    /**
     * Creates the scheduler, and checks the directory. If the check fails or hangs, the node starts anyway.
     *
     * @throws IOException if the thread is interrupted
     */
    public ScheduledBackups(BackupSchedule schedule, List<? extends Replica> replicas, TextMetrics metrics)
            throws IOException {
        this(schedule, replicas, metrics, PrivateFiles::write);
    }

    ScheduledBackups(BackupSchedule schedule, List<? extends Replica> replicas, TextMetrics metrics, Disk disk)
            throws IOException {
        this.schedule = schedule;
        this.replicas = replicas;
        this.disk = disk;
        this.suffix = "-" + Long.toHexString(replicas.get(0).status().memberId()) + ".snapshot";
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        await(thread.submit(this::prepare));
        metrics.gauge(
                "mandate_backup_stalled_seconds",
                "For how long a scheduled snapshot has waited for its directory; 0 below five seconds.",
                Labels.NONE,
                () -> (double) progress.stalledSeconds());
        metrics.gauge(
                "mandate_backup_last_success_timestamp_seconds",
                "When the newest scheduled snapshot was taken; 0 if there is none.",
                Labels.NONE,
                () -> (double) latest.getEpochSecond());
        metrics.counter(
                "mandate_backup_failures_total",
                "Scheduled snapshots that could not be saved.",
                Labels.NONE,
                failures::doubleValue);
    }

    /** Deletes what an earlier process has not finished, and finds the newest file that is not dated in the future. */
    private Instant prepare() throws IOException {
        begin("list");
        try {
            PrivateFiles.createDirectory(schedule.directory());
            for (Path unfinished : newestFirst("\\.\\d+\\.part")) {
                Files.delete(unfinished);
            }
            Instant now = Instant.now();
            latest = savedTimes().stream()
                    .filter(time -> !time.isAfter(now))
                    .findFirst()
                    .orElse(Instant.EPOCH);
            isPrepared = true;
            return latest;
        } finally {
            progress.idle();
        }
    }

    private void await(Future<Instant> prepared) throws IOException {
        try {
            prepared.get(BackupProgress.STALLED_POLLS, TimeUnit.SECONDS);
        } catch (TimeoutException hangs) {
            LOG.warn("snapshot-dir-not-checked directory={} cause=\"it does not answer\"", schedule.directory());
        } catch (ExecutionException failed) {
            LOG.warn(
                    "snapshot-dir-unusable directory={} cause={} effect=\"the node serves, and tries again at each"
                            + " backup\"",
                    schedule.directory(),
                    Quoted.of(DiskFault.reason(failed.getCause() == null ? failed : failed.getCause())));
        } catch (InterruptedException interrupted) {
            close();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while --snapshot-dir was checked");
        }
    }

    /**
     * Begins to save. The interval counts from the newest file, so restarts do not put backups off.
     *
     * @param observer reports a directory that hangs, until it is shut down
     */
    public void start(ScheduledExecutorService observer) {
        long nanos = BackupProgress.POLL.toNanos();
        observer.scheduleWithFixedDelay(progress::poll, nanos, nanos, TimeUnit.NANOSECONDS);
        thread.execute(() -> runAfter(Duration.between(Instant.now(), latest.plus(schedule.interval()))));
    }

    private void begin(String operation) {
        progress.begin(operation, schedule.directory());
    }

    private void runAfter(Duration delay) {
        thread.schedule(
                this::run, Math.min(delay.toMillis(), schedule.interval().toMillis()), TimeUnit.MILLISECONDS);
    }

    private void run() {
        Duration delay = RETRY;
        try {
            if (save(Instant.now())) {
                delay = schedule.interval();
            }
        } catch (IOException | RuntimeException | Error failed) {
            if (!thread.isShutdown()) {
                failures.increment();
                LOG.error(
                        "scheduled-backup-failed directory={} cause={}",
                        schedule.directory(),
                        Quoted.of(
                                failed instanceof PinRevokedException
                                        ? String.valueOf(failed.getMessage())
                                        : DiskFault.reason(ReplicationException.causeOf(failed))));
            }
            if (failed instanceof PinRevokedException && !spools) {
                spools = true;
                delay = Duration.ZERO;
            } else if (failed instanceof IOException) {
                spools = false; // the temporary directory may be what has failed
            }
        }
        progress.idle();
        runAfter(delay);
    }

    /** Returns whether there was anything to save. */
    boolean save(Instant now) throws IOException {
        Backup.caughtUp(replicas).join();
        if (replicas.stream()
                .map(Replica::keyspace)
                .allMatch(
                        keyspace -> keyspace.revision() == 1 && keyspace.auth().equals(AuthState.INITIAL))) {
            return false;
        }
        if (!isPrepared) {
            prepare();
        }
        Path file = fileOf(now);
        begin("open");
        disk.write(file, out -> {
            if (spools) {
                writeSpooled(out);
            } else {
                write(out);
            }
            begin("fsync-and-rename");
        });
        latest = now;
        begin("list-and-delete");
        LOG.info("backup-saved file={} bytes={}", file, Files.size(file));
        for (Instant expired : Retention.expired(schedule, now, savedTimes())) {
            Files.deleteIfExists(fileOf(expired));
        }
        return true;
    }

    /**
     * Captures the data of all groups. It is called only once the file is open, and the data are released before the
     * file's fsync, so that no history is pinned if either operation hangs.
     */
    private Backup capture(Pin.Holder holder) {
        progress.idle();
        Backup backup = Backup.capture(replicas, holder).join();
        underWay = backup;
        return backup;
    }

    private void write(OutputStream file) throws IOException {
        try (Backup backup = capture(Pin.Holder.BACKUP)) {
            backup.writeTo(new FilterOutputStream(file) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    begin("write");
                    file.write(bytes, offset, length);
                }
            });
        }
    }

    private void writeSpooled(OutputStream file) throws IOException {
        Backup backup = capture(Pin.Holder.SPOOLED_BACKUP);
        progress.begin("spool", Path.of(System.getProperty("java.io.tmpdir")));
        try (SpooledBackup spooled = SpooledBackup.of(backup)) {
            for (long left = spooled.remainingBytes(); left > 0 && !thread.isShutdown(); left -= COPIED_BYTES) {
                byte[] bytes = spooled.read((int) Math.min(left, COPIED_BYTES));
                begin("write");
                file.write(bytes);
            }
            if (spooled.remainingBytes() > 0) {
                throw new InterruptedIOException("the node stops");
            }
        }
    }

    private Path fileOf(Instant time) {
        return schedule.directory().resolve(TIME.format(time) + suffix);
    }

    private List<Instant> savedTimes() throws IOException {
        return newestFirst("").stream().map(this::timeOf).toList();
    }

    private List<Path> newestFirst(String endPattern) throws IOException {
        Pattern own = Pattern.compile("\\d{8}T\\d{6}Z" + Pattern.quote(suffix) + endPattern);
        try (Stream<Path> files = Files.list(schedule.directory())) {
            return files.filter(
                            file -> own.matcher(file.getFileName().toString()).matches())
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    private Instant timeOf(Path file) {
        return Instant.from(TIME.parse(file.getFileName().toString().replace(suffix, "")));
    }

    /**
     * Stops the backups, and returns at once. It does not interrupt the thread: an interrupt would close the thread's
     * file, and closing waits for a file operation that may hang.
     */
    @Override
    public void close() {
        thread.shutdown();
        Backup backup = underWay;
        if (backup != null) {
            backup.revoke("the node stops");
        }
    }
}
