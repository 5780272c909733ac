package io.mandate.server.auth;

import io.mandate.server.files.DiskFault;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.loop.WorkerPools;
import io.mandate.server.meter.Quoted;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends lines to the audit log file without ever making a request wait. A dedicated thread writes them; lines that do
 * not fit into its queue or onto the disk are dropped and counted. A full file is rotated to {@code FILE.1}, that one
 * to {@code FILE.2}, and so on. Thread-safe.
 */
public final class AuditLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private static final long FILE_BYTES_MAX = 100 << 20;
    private static final int OLDER_FILES_MAX = 9;

    /** The most characters that may wait to be written, which is about a second of lines at the highest load. */
    static final int WAITING_CHARS_MAX = 8 << 20;

    private final Path file;
    private final long fileBytesMax;
    private final ExecutorService writer;
    private final AtomicLong dropped = new AtomicLong();

    /** Guarded by this. */
    private StringBuilder waiting = new StringBuilder();

    /** Whether a line has not fitted since the writer last took the lines. Guarded by this. */
    private boolean overflowing;

    private long droppedAndTold;
    private boolean failing;

    /** @throws IOException if the file cannot be written */
    public AuditLog(Path file) throws IOException {
        this(file, FILE_BYTES_MAX, WorkerPools.bounded("audit-log", 1, 1));
    }

    AuditLog(Path file, long fileBytesMax, ExecutorService writer) throws IOException {
        this.file = file;
        this.fileBytesMax = fileBytesMax;
        this.writer = writer;
        try {
            PrivateFiles.append(file).close();
        } catch (IOException failed) {
            throw new IOException("cannot write the audit log " + DiskFault.reason(failed), failed);
        }
    }

    /** Queues a line for writing, or drops it if the queue is full. The line must not include a line terminator. */
    public synchronized void add(String line) {
        if (waiting.length() + line.length() >= WAITING_CHARS_MAX || writer.isShutdown()) {
            dropped.incrementAndGet();
            if (!overflowing && !writer.isShutdown()) {
                overflowing = true;
                LOG.warn("audit-log-behind file={} consequence=\"lines are dropped until its disk takes them\"", file);
            }
            return;
        }
        if (waiting.isEmpty()) {
            writer.execute(this::write);
        }
        waiting.append(line).append('\n');
    }

    /** The number of lines that were dropped. Drops are also recorded in the file, as soon as it can be written. */
    public long dropped() {
        return dropped.get();
    }

    private synchronized StringBuilder take() {
        StringBuilder taken = waiting;
        waiting = new StringBuilder();
        overflowing = false;
        return taken;
    }

    /** Writes the waiting lines. It opens the file each time, so that an external tool may rotate the file too. */
    private void write() {
        String lines = take().toString();
        long lost = dropped.get() - droppedAndTold;
        try {
            if (Files.isRegularFile(file) && Files.size(file) >= fileBytesMax) {
                rotate();
            }
            try (OutputStream out = Channels.newOutputStream(PrivateFiles.append(file))) {
                String gap = lost == 0 ? "" : "{\"time\":\"" + Instant.now() + "\",\"dropped\":" + lost + "}\n";
                // A failed write may have left half a line.
                out.write(((failing ? "\n" : "") + lines + gap).getBytes(StandardCharsets.UTF_8));
            }
            droppedAndTold += lost;
            failing = false;
        } catch (IOException failed) {
            dropped.addAndGet(lines.lines().count());
            if (!failing) {
                LOG.error("audit-log-failed file={} cause={}", file, Quoted.of(DiskFault.reason(failed)));
            }
            failing = true;
        }
    }

    private void rotate() throws IOException {
        for (int age = OLDER_FILES_MAX - 1; age >= 0; age--) {
            if (Files.exists(aged(age))) {
                Files.move(aged(age), aged(age + 1), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private Path aged(int age) {
        return age == 0 ? file : file.resolveSibling(file.getFileName() + "." + age);
    }

    /** Waits up to a second for the last lines. */
    @Override
    public void close() {
        synchronized (this) {
            writer.shutdown();
        }
        try {
            writer.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
