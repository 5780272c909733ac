package io.mandate.server.raft.host;

import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.raft.loop.LoopTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Writes what the steps of a driver's turns need on the disk, in their order, and tells when it is there. Confined to
 * the loop.
 *
 * <p>While forces of the log are quick, the loop makes them itself. On a slow disk they are made on a thread of their
 * own, and the loop goes on: it takes requests, and answers reads and heartbeats. What has to be written meanwhile is
 * forced together, next.
 */
final class LogWrites {
    /** A longer force is worth a thread, to which handing it over and back can take a millisecond on a busy machine. */
    private static final long SLOW_NANOS = 4_000_000;

    /** The weight of the past in the average time of a force, of which each one replaces one part. */
    private static final int AVERAGE_PARTS = 8;

    private final LoopTasks loop;
    private final Executor writer;
    private final Consumer<List<Step>> written;
    private LogBatch batch = new LogBatch();
    private List<Step> waiting = new ArrayList<>();
    private boolean writing;
    private long averageNanos;

    /** @param written is given the steps whose changes are on the disk, in their order */
    LogWrites(LoopTasks loop, Executor writer, Consumer<List<Step>> written) {
        this.loop = loop;
        this.writer = writer;
        this.written = written;
    }

    /** The batch that is written next. */
    LogBatch batch() {
        return batch;
    }

    /** Writes the {@link #batch}, to which these steps have added their changes: now, or after the write under way. */
    void write(SegmentLog log, List<Step> steps) {
        waiting.addAll(steps);
        if (!writing) {
            writeWaiting(log);
        }
    }

    /** Begins no further write. */
    void stop() {
        batch = new LogBatch();
        waiting = new ArrayList<>();
    }

    private void writeWaiting(SegmentLog log) {
        LogBatch next = batch;
        List<Step> steps = waiting;
        batch = new LogBatch();
        waiting = new ArrayList<>();
        if (next.isEmpty()) {
            written.accept(steps);
        } else if (averageNanos < SLOW_NANOS) {
            observe(timedWrite(log, next));
            written.accept(steps);
        } else {
            writing = true;
            writer.execute(() -> writeBeside(log, next, steps));
        }
    }

    private void writeBeside(SegmentLog log, LogBatch next, List<Step> steps) {
        try {
            long nanos = timedWrite(log, next);
            loop.execute(() -> {
                writing = false;
                observe(nanos);
                written.accept(steps);
                if (!waiting.isEmpty()) {
                    writeWaiting(log);
                }
            });
        } catch (RuntimeException | Error failed) {
            loop.execute(() -> {
                throw failed;
            });
        }
    }

    /** Returns how long it has taken. */
    private long timedWrite(SegmentLog log, LogBatch changes) {
        long startNanos = loop.nanoTime();
        log.write(changes);
        return loop.nanoTime() - startNanos;
    }

    private void observe(long nanos) {
        averageNanos += (nanos - averageNanos) / AVERAGE_PARTS;
    }
}
