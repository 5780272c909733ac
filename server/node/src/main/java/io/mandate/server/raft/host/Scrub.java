package io.mandate.server.raft.host;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.FoundDamage;
import io.mandate.server.files.SmallFile;
import io.mandate.server.log.LogCheck;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.snapshot.GroupSnapshots;
import io.mandate.server.raft.snapshot.SnapshotReader;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a node's files again and again, so that damage is found while the node still has in memory what they should
 * contain, and not at its next start.
 *
 * <table>
 *   <caption>Healing</caption>
 *   <tr><th>damaged</th><th>healed by</th></tr>
 *   <tr><td>a small file</td><td>writing it anew</td></tr>
 *   <tr><td>a snapshot</td><td>a new snapshot of the group</td></tr>
 *   <tr><td>a segment of the log</td><td>a new segment and a snapshot of every group, after which all old segments are
 *   deleted</td></tr>
 * </table>
 *
 * A pass runs in short steps on the background executor, between its other tasks. The methods are thread-safe.
 */
final class Scrub {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);

    /** The bytes that one step reads. With the pause between steps, this limits a pass to 4 MiB a second. */
    private static final long STEP_BYTES = 1 << 20;

    private static final long STEP_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * After a pass, the scrub rests for this multiple of the pauses within the pass, so its average rate is a tenth of
     * its peak rate.
     */
    private static final int PAUSE_FACTOR = 9;

    private static final long PASS_PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    private final LoopTasks loop;
    private final Executor background;
    private final List<RaftGroup> groups;
    private final FoundDamage damage;
    private final AtomicLong passes = new AtomicLong();
    private volatile List<SmallFile> smallFiles = List.of();
    private volatile boolean stopped;

    Scrub(LoopTasks loop, Executor background, List<RaftGroup> groups) {
        this.loop = loop;
        this.damage = new FoundDamage(loop.repairs());
        this.background = background;
        this.groups = groups;
    }

    /** Adds the files of the node's identity to what is checked. */
    void include(List<SmallFile> files) {
        smallFiles = files;
    }

    void start(SegmentLog log) {
        later(PASS_PAUSE_NANOS_MIN, () -> run(new Pass(log)));
    }

    /** Stops the scrub. It writes no file after the current step. */
    void stop() {
        stopped = true;
    }

    /** How often the node has found damage in its files since its start, by the scrub or by another read. */
    long damageFound() {
        return damage.count()
                + groups.stream()
                        .mapToLong(group -> group.snapshots().damage().count())
                        .sum();
    }

    long passes() {
        return passes.get();
    }

    /** Runs a pass now, without pauses. Returns {@link #damageFound} when the loop has taken up the findings. */
    CompletableFuture<Long> checkNow(SegmentLog log) {
        Runnable wholePass = () -> {
            Pass pass = new Pass(log);
            while (!pass.isDone()) {
                pass.step();
            }
        };
        return CompletableFuture.runAsync(wholePass, background).thenCompose(done -> loop.submit(this::damageFound));
    }

    private void run(Pass pass) {
        pass.step();
        if (stopped) {
            pass.closeSnapshot();
        } else if (!pass.isDone()) {
            later(STEP_PAUSE_NANOS, () -> run(pass));
        } else {
            passes.incrementAndGet();
            later(PASS_PAUSE_NANOS_MIN + PAUSE_FACTOR * pass.steps * STEP_PAUSE_NANOS, () -> run(new Pass(pass.log)));
        }
    }

    private void later(long delayNanos, Runnable step) {
        unlessStopping(() -> loop.schedule(() -> unlessStopping(() -> background.execute(step)), delayNanos));
    }

    private static void unlessStopping(Runnable submission) {
        try {
            submission.run();
        } catch (RejectedExecutionException stopping) {
            // The node's threads are stopping, and the scrub ends with them.
        }
    }

    /** One reading of all files. Confined to the background executor. */
    private final class Pass {
        private final SegmentLog log;
        private final LogCheck logCheck;
        private final Deque<SmallFile> files = new ArrayDeque<>(smallFiles);
        private final Deque<RaftGroup> groupsLeft = new ArrayDeque<>(groups);
        private @Nullable SnapshotReader snapshot;
        private boolean logDone;
        private long steps;

        Pass(SegmentLog log) {
            this.log = log;
            this.logCheck = log.check();
        }

        boolean isDone() {
            return stopped || logDone;
        }

        void step() {
            steps++;
            for (long left = STEP_BYTES; left > 0 && !isDone(); ) {
                if (!files.isEmpty()) {
                    checkSmallFile(files.remove());
                } else if (!groupsLeft.isEmpty()) {
                    left -= checkSnapshot(groupsLeft.element().snapshots(), left);
                } else {
                    left -= checkLog(left);
                }
            }
        }

        private void checkSmallFile(SmallFile file) {
            try {
                file.heal(damage);
            } catch (UncheckedIOException failed) {
                LOG.error("file-not-healed cause={}", Quoted.of(failed.getMessage()));
            }
        }

        private long checkSnapshot(GroupSnapshots snapshots, long bytesMax) {
            long bytes = 0;
            try {
                SnapshotReader reader =
                        snapshot == null ? snapshots.openForCheck().orElse(null) : snapshot;
                snapshot = reader;
                bytes = reader == null ? 0 : reader.check(bytesMax);
                if (reader != null && reader.remaining() > 0) {
                    return bytes;
                }
            } catch (DamagedFileException | UncheckedIOException failed) {
                loop.execute(() -> snapshots.snapshotDamaged(failed));
            }
            closeSnapshot();
            groupsLeft.remove();
            return bytes;
        }

        void closeSnapshot() {
            SnapshotReader reader = snapshot;
            snapshot = null;
            if (reader != null) {
                reader.close();
            }
        }

        private long checkLog(long bytesMax) {
            long bytes = 0;
            try {
                bytes = logCheck.check(bytesMax);
                logDone = logCheck.isDone();
            } catch (DamagedFileException | UncheckedIOException failed) {
                if (FoundDamage.isOfFile(failed)) {
                    damage.report(failed);
                    log.abandonSegments();
                }
                logDone = true;
            }
            // Asks for snapshots in every pass while abandoned segments remain, because entries that were not yet
            // applied at the last snapshot still keep such a segment.
            if (logDone && log.hasAbandonedSegments()) {
                loop.execute(() -> groups.forEach(group -> group.snapshots().dropLog()));
            }
            return bytes;
        }
    }
}
