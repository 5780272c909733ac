package io.mandate.server.raft.host;

import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.loop.Watched;
import io.mandate.server.raft.loop.LoopTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the entries and hard states of all groups to the log, one batch with one fsync at a time, and tells the
 * {@link RaftDriver} when they are durable. What arrives during a write goes into the next batch. Confined to the
 * node's loop.
 *
 * <p>While fsyncs are fast, the loop's own thread makes them between two iterations, which saves a context switch;
 * another thread takes over the loop if one hangs. On a slow disk they run on a separate thread, so that the loop can
 * go on taking requests and answering reads and heartbeats.
 */
final class LogWrites implements Watched {
    /**
     * Above this average fsync time, writes move to a separate thread. The switch there and back can take a millisecond
     * on a busy machine.
     */
    private static final long SLOW_NANOS = 4_000_000;

    /** Each fsync contributes an eighth to the moving average of their durations. */
    private static final int AVERAGE_PARTS = 8;

    /** The maximum number of {@link Step}s that may wait for a hanging disk. They take a few megabytes. */
    private static final int WAITING_MAX = 10_000;

    private final LoopTasks loop;
    private final Executor writer;
    private final long sampleNanosMax;
    private final Consumer<List<Step>> written;
    private final Runnable resumed;
    private LogBatch batch = new LogBatch();
    private List<Step> waiting = new ArrayList<>();
    private @Nullable Write underWay;
    private long writes;
    private long averageNanos;
    private long latestNanos;

    /**
     * Creates the log writer of a node.
     *
     * @param sampleNanosMax caps the duration that one write adds to the average, because a hang says little about the
     *     disk's speed afterwards
     * @param written is given the steps whose changes are on the disk, in their order
     * @param resumed runs after {@code written}, except when {@link #write} calls {@code written} directly because
     *     there was nothing to write
     */
    LogWrites(LoopTasks loop, Executor writer, long sampleNanosMax, Consumer<List<Step>> written, Runnable resumed) {
        this.loop = loop;
        this.writer = writer;
        this.sampleNanosMax = sampleNanosMax;
        this.written = written;
        this.resumed = resumed;
    }

    /** The batch that is written next. */
    LogBatch batch() {
        return batch;
    }

    /** Writes the {@link #batch}, to which these steps have added their changes: now, or after the write under way. */
    void write(SegmentLog log, List<Step> steps) {
        for (Step step : steps) {
            if (step.ready().needsDisk()) {
                waiting.add(step);
            }
        }
        if (underWay == null) {
            writeWaiting(log);
        }
    }

    /** Drops the changes that wait, so that no further write begins. */
    void stop() {
        batch = new LogBatch();
        waiting = new ArrayList<>();
    }

    private void writeWaiting(SegmentLog log) {
        if (batch.isEmpty() && waiting.isEmpty()) {
            return;
        }
        LogBatch changes = batch;
        List<Step> steps = waiting;
        batch = new LogBatch();
        waiting = new ArrayList<>();
        if (changes.isEmpty()) {
            written.accept(steps);
            return;
        }
        Write write = new Write(log, changes, steps);
        underWay = write;
        writes++;
        if (averageNanos < SLOW_NANOS) {
            loop.executeBlocking(write, write::end);
        } else {
            writer.execute(() -> {
                write.run();
                loop.execute(write::end);
            });
        }
    }

    /** One write of a batch. {@code run} executes outside the loop, and {@code end} on the loop afterwards. */
    private final class Write implements Runnable {
        private final SegmentLog log;
        private final LogBatch changes;
        private final List<Step> steps;
        private final long begunNanos = loop.nanoTime();
        private long tookNanos;
        private @Nullable Runnable failure;

        Write(SegmentLog log, LogBatch changes, List<Step> steps) {
            this.log = log;
            this.changes = changes;
            this.steps = steps;
        }

        @Override
        public void run() {
            long startNanos = loop.nanoTime();
            try {
                log.write(changes);
            } catch (RuntimeException | Error failed) {
                failure = () -> {
                    throw failed;
                };
            }
            tookNanos = loop.nanoTime() - startNanos;
        }

        void end() {
            if (failure != null) {
                failure.run();
            }
            underWay = null;
            latestNanos = Math.min(tookNanos, sampleNanosMax);
            averageNanos += (latestNanos - averageNanos) / AVERAGE_PARTS;
            written.accept(steps);
            writeWaiting(log);
            resumed.run();
        }
    }

    @Override
    public long task() {
        return underWay == null ? IDLE : writes;
    }

    /** The expected duration of a write: the moving average or the latest duration, whichever is longer. */
    long usualNanos() {
        return Math.max(averageNanos, latestNanos);
    }

    /** The age of the write under way; 0 if there is none. */
    long underWayNanos() {
        return underWay == null ? 0 : loop.nanoTime() - underWay.begunNanos;
    }

    /** Whether the limit of waiting steps is reached. */
    boolean isFull() {
        return waiting.size() >= WAITING_MAX;
    }
}
