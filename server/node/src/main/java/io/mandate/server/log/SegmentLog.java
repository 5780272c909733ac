package io.mandate.server.log;

import io.mandate.server.files.DiskFault;
import io.mandate.server.meter.Histogram;
import io.mandate.server.meter.Quoted;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write-ahead log that all Raft groups of a node share, so that one fsync serves them all. Each group has entries
 * with consecutive indexes, from 1 at first; entries are appended at the end, and dropped from the start or the end. A
 * group also has a <em>note</em>: a few bytes that are replaced as a whole, in which Raft keeps its term and vote.
 *
 * <p>One thread at a time writes; any thread can read meanwhile. {@link RecordType} and {@link LogRecord} describe the
 * files, {@link LogReplay} the treatment of unfinished and damaged ones. The oldest file is deleted when it has no live
 * entry; see {@link LogWriter}. The caller of {@link #open} must ensure that the log is opened once.
 *
 * <p>After a write or an fsync has failed, every change is refused with {@link FailedLogException}.
 */
public final class SegmentLog implements AutoCloseable {
    /** The longest note of a group: every file begins with the notes of all groups. */
    public static final int NOTE_BYTES_MAX = 56;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentLog.class);

    private final LogDisk disk;
    private final SegmentLogOptions options;
    private final GroupIndex[] groups;
    private final Segments segments = new Segments();
    private final ReentrantLock lock = new ReentrantLock();
    private final LogWriter writer;
    private final boolean hadTornWrite;
    private boolean writing;
    private boolean closed;
    private @Nullable FailedLogException failure;

    /**
     * Opens the log in a directory.
     *
     * @throws DamagedLogException if the log is damaged, or does not exist and the options do not allow to create it
     * @throws UncheckedIOException if it cannot be read
     */
    public static SegmentLog open(Path directory, SegmentLogOptions options) {
        return open(directory, options, fsyncDurations());
    }

    /**
     * As {@link #open(Path, SegmentLogOptions)}.
     *
     * @param fsyncs records the durations of fsyncs of the files, in seconds, see {@link #fsyncDurations}
     */
    public static SegmentLog open(Path directory, SegmentLogOptions options, Histogram fsyncs) {
        return open(directory, options, fsyncs, UnaryOperator.identity());
    }

    /** As above, through a disk that {@code around} wraps around the directory. */
    public static SegmentLog open(
            Path directory, SegmentLogOptions options, Histogram fsyncs, UnaryOperator<LogDisk> around) {
        try {
            return new SegmentLog(around.apply(DirectoryDisk.at(directory, fsyncs)), options);
        } catch (IOException failed) {
            throw new UncheckedIOException(
                    "cannot open the log in " + directory + ": " + DiskFault.reason(failed), failed);
        }
    }

    /** Creates a histogram of fsyncs with etcd's buckets: from 1 ms, each twice the one before. */
    public static Histogram fsyncDurations() {
        return Histogram.exponential(0.001, 2, 14);
    }

    /** As {@link #open(Path, SegmentLogOptions)}, on any disk. */
    public SegmentLog(LogDisk disk, SegmentLogOptions options) throws IOException {
        this.disk = disk;
        this.options = options;
        this.groups = new GroupIndex[options.groups()];
        Arrays.setAll(groups, number -> new GroupIndex());
        try {
            LogReplay recovery = new LogReplay(disk, options.create(), groups, segments);
            Map<Integer, LogBatch.Payload> notes = recovery.run();
            this.hadTornWrite = recovery.foundTornWrite();
            if (segments.count() == 0 && !options.create()) {
                throw new DamagedLogException("the log in " + disk + " does not exist");
            }
            this.writer = new LogWriter(disk, options, lock, groups, segments);
            writer.resume(notes);
        } catch (IOException | RuntimeException failed) {
            closeFiles();
            throw failed;
        }
    }

    /** Whether opening the log has cut off, restored or passed over a write that was torn or damaged. */
    public boolean hadTornWrite() {
        return hadTornWrite;
    }

    /**
     * Writes changes; they are on the disk when this returns.
     *
     * @throws IllegalArgumentException if a change is invalid; then nothing is written
     */
    public void write(LogBatch batch) {
        begin(batch);
        boolean interrupted = Thread.interrupted(); // an interrupt would close the file for all threads
        try {
            writer.write(batch);
            end(null);
        } catch (IOException | RuntimeException | Error cause) {
            logFailure(cause);
            FailedLogException failed = new FailedLogException(disk, cause);
            end(failed);
            throw failed;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void begin(LogBatch batch) {
        lock.lock();
        try {
            requireOpen();
            if (writing) {
                throw new IllegalStateException("two threads write the log in " + disk);
            }
            new LogRules(options, groups).requireValid(batch);
            writing = true;
        } finally {
            lock.unlock();
        }
    }

    private void end(@Nullable FailedLogException failed) {
        lock.lock();
        try {
            writing = false;
            failure = failed;
        } finally {
            lock.unlock();
        }
    }

    /** The index of the first entry, or of the next one if there is none. */
    public long firstIndex(int group) {
        lock.lock();
        try {
            return group(group).first();
        } finally {
            lock.unlock();
        }
    }

    /** The index of the last entry; less than the first if there is none. */
    public long lastIndex(int group) {
        lock.lock();
        try {
            return group(group).next() - 1;
        } finally {
            lock.unlock();
        }
    }

    /** A group's note; empty if it has none. */
    public byte[] note(int group) {
        lock.lock();
        try {
            return group(group).note().clone();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Reads an entry; empty if the group does not have this index.
     *
     * @throws DamagedLogException if the entry on the disk is damaged
     */
    public Optional<byte[]> read(int group, long index) {
        long location;
        Segment segment;
        lock.lock();
        try {
            if (!group(group).holds(index)) {
                return Optional.empty();
            }
            location = groups[group].location(index);
            segment = segments.at(location);
        } finally {
            lock.unlock();
        }
        try {
            return Optional.of(new LogRecord(disk.checksum()).read(disk, segment, location, group, index));
        } catch (IOException | DamagedLogException failed) {
            if (location(group, index) != location) { // was dropped or copied meanwhile, and its file deleted
                return read(group, index);
            }
            throw failed instanceof DamagedLogException damaged
                    ? damaged
                    : new UncheckedIOException(
                            "cannot read " + disk + "/" + segment.name() + ": " + DiskFault.reason(failed),
                            (IOException) failed);
        }
    }

    private long location(int group, long index) {
        lock.lock();
        try {
            return groups[group].holds(index) ? groups[group].location(index) : Location.NONE;
        } finally {
            lock.unlock();
        }
    }

    private GroupIndex group(int group) {
        if (group < 0 || group >= groups.length) {
            throw new IllegalArgumentException("group " + group + ": the groups are 0 to " + (groups.length - 1));
        }
        return groups[group];
    }

    private void requireOpen() {
        if (failure != null) {
            throw failure;
        }
        if (closed) {
            throw new IllegalStateException("the log in " + disk + " is closed");
        }
    }

    /** The stack trace is logged for a bug, but not for a disk error. */
    private void logFailure(Throwable failed) {
        if (failed instanceof IOException) {
            LOG.error("log-failed directory={} cause={}", disk, Quoted.of(DiskFault.reason(failed)));
            LOG.debug("log-failed directory={}", disk, failed);
        } else {
            LOG.error("log-failed directory={}", disk, failed);
        }
    }

    /** Begins a check of all files. */
    public LogCheck check() {
        return new LogCheck(disk, this::extentFrom);
    }

    private Optional<LogCheck.Extent> extentFrom(long sequence) {
        lock.lock();
        try {
            // A write that rolls the log adds the next segment before it seals the last one.
            long firstUnsealed = segments.oldest().sequence + segments.count() - (writing || failure != null ? 2 : 1);
            return segments.all().stream()
                    .filter(segment -> segment.sequence >= sequence && !segment.abandoned && segment.bytes > 0)
                    .findFirst()
                    .map(next -> new LogCheck.Extent(next.sequence, next.bytes, next.sequence < firstUnsealed));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Marks all existing segments as abandoned because one of them is damaged, so that the next write begins a new
     * segment. Like any segment, they are deleted when the groups have dropped their entries.
     */
    public void abandonSegments() {
        lock.lock();
        try {
            segments.all().forEach(segment -> segment.abandoned = true);
        } finally {
            lock.unlock();
        }
    }

    /** Whether an abandoned segment has not been deleted yet. */
    public boolean hasAbandonedSegments() {
        lock.lock();
        try {
            return segments.oldest().abandoned;
        } finally {
            lock.unlock();
        }
    }

    /** The size of the log's files, in bytes. */
    public long bytes() {
        lock.lock();
        try {
            return segments.bytes();
        } finally {
            lock.unlock();
        }
    }

    /** Refuses further changes and closes the files. The caller must not write at the same time. Idempotent. */
    @Override
    public void close() {
        lock.lock();
        try {
            if (!closed) {
                closed = true;
                if (!writing && failure == null) {
                    finish();
                }
                closeFiles();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Records in a tail marker that the last batch is complete. If that fails, the log is as after {@code kill -9}. */
    private void finish() {
        try {
            writer.finish();
        } catch (IOException failed) {
            LOG.warn("log-not-finished directory={} cause={}", disk, Quoted.of(DiskFault.reason(failed)));
        }
    }

    private void closeFiles() {
        for (Segment segment : segments.all()) {
            try {
                segment.file.close();
            } catch (IOException failed) {
                LOG.warn("log-not-closed file={}/{} cause={}", disk, segment.name(), Quoted.of(failed.getMessage()));
            }
        }
    }
}
