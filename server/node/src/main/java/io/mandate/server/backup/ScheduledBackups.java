package io.mandate.server.backup;

import io.mandate.keyspace.api.AuthState;
import io.mandate.server.files.DiskFault;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicationException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves backups on a thread of its own, as {@code TIME-MEMBER.snapshot}, so that the last name is the newest. Stale or
 * empty backups must not push out good ones: none is saved while the node is cut off or the store is new, and only this
 * member's files are deleted.
 */
public final class ScheduledBackups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledBackups.class);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Duration RETRY = Duration.ofMinutes(1);

    private final BackupSchedule schedule;
    private final List<? extends Replica> replicas;
    private final String suffix;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("backups", true));
    private final LongAdder failures = new LongAdder();
    private volatile Instant latest;

    /** @throws IOException if the directory cannot be used */
    public ScheduledBackups(BackupSchedule schedule, List<? extends Replica> replicas, TextMetrics metrics)
            throws IOException {
        this.schedule = schedule;
        this.replicas = replicas;
        this.suffix = "-" + Long.toHexString(replicas.get(0).status().memberId()) + ".snapshot";
        try {
            PrivateFiles.createDirectory(schedule.directory());
            for (Path unfinished : newestFirst("\\.\\d+\\.part")) {
                Files.delete(unfinished);
            }
            this.latest = newestFirst("").stream().map(this::timeOf).findFirst().orElse(Instant.EPOCH);
        } catch (IOException failed) {
            throw new IOException("cannot use --snapshot-dir " + DiskFault.reason(failed), failed);
        }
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

    /** The interval counts from the newest file, so restarts do not put backups off. */
    public void start() {
        runAfter(Duration.between(Instant.now(), latest.plus(schedule.interval())));
    }

    private void runAfter(Duration delay) {
        thread.schedule(
                this::run, Math.min(delay.toMillis(), schedule.interval().toMillis()), TimeUnit.MILLISECONDS);
    }

    private void run() {
        boolean saved = false;
        try {
            saved = save(Instant.now());
        } catch (IOException | RuntimeException failed) {
            if (!thread.isShutdown()) {
                failures.increment();
                LOG.error(
                        "scheduled-backup-failed directory={} cause={}",
                        schedule.directory(),
                        Quoted.of(DiskFault.reason(ReplicationException.causeOf(failed))));
            }
        }
        runAfter(saved ? schedule.interval() : RETRY);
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
        Path file = schedule.directory().resolve(TIME.format(now) + suffix);
        try (Backup backup = Backup.capture(replicas).join()) {
            PrivateFiles.write(file, backup::writeTo);
        }
        latest = now;
        LOG.info("backup-saved file={} bytes={}", file, Files.size(file));
        deleteOlder(file, now);
        return true;
    }

    private void deleteOlder(Path newest, Instant now) throws IOException {
        List<Path> others =
                newestFirst("").stream().filter(file -> !file.equals(newest)).toList();
        for (int i = 0; i < others.size(); i++) {
            boolean tooOld = !schedule.ageMax().isZero()
                    && Duration.between(timeOf(others.get(i)), now).compareTo(schedule.ageMax()) > 0;
            if (tooOld || i + 1 >= schedule.filesMax()) {
                Files.deleteIfExists(others.get(i));
            }
        }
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

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
