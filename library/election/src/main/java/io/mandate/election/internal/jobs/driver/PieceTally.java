package io.mandate.election.internal.jobs.driver;

import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.jobs.rules.FailureText;
import io.mandate.election.internal.jobs.rules.JobPolicy;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.jobs.stored.PieceNotes;
import io.mandate.election.internal.jobs.stored.PieceNotes.Position;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Follows one run through its pieces, and notes its position and its losses in the job's record. The work's thread only
 * sets fields, so a piece costs no request to the store. All else is confined to the loop.
 */
final class PieceTally implements RunSignals.PieceLog {
    /** A shorter run notes no position. */
    private static final long FIRST_NOTE_NANOS = 2_000_000_000L;

    private static final long NOTE_NANOS = 10_000_000_000L;

    private final OpenSchedule job;
    private final Scheduler loop;
    private final RunNotes notes;
    private final Instant slot;
    private final AtomicInteger lost;
    private final FailureText.Names failedNames = new FailureText.Names();
    private final FailureText.Names lostNames = new FailureText.Names();
    private volatile Position position = new Position(0, "", Optional.empty());
    private volatile long longestNanos;

    /** When each running piece has begun. This object is its lock. */
    private final SequencedMap<String, Moment> open = new LinkedHashMap<>();

    private PieceNotes noted;
    private Scheduler.@Nullable Timer timer;
    private boolean hasEnded;

    PieceTally(OpenSchedule job, Scheduler loop, RunNotes notes, Instant slot) {
        this.job = job;
        this.loop = loop;
        this.notes = notes;
        this.slot = slot;
        this.lost =
                new AtomicInteger(job.reports.lastFound().unfinished().pieces().lostIn(slot));

        this.noted = present();
    }

    @Override
    public synchronized void begins(String piece) {
        boolean isFirst = position.done() == 0;
        open.put(piece, loop.now());
        position = positionAfter(position.done());
        if (isFirst) {
            loop.execute(() -> {
                if (timer == null) {
                    noteAfter(FIRST_NOTE_NANOS);
                }
            });
        }
    }

    @Override
    public synchronized void ends(String piece, boolean isDone) {
        longestNanos = Math.max(longestNanos, loop.now().nanosSince(Objects.requireNonNull(open.remove(piece))));
        position = positionAfter(position.done() + (isDone ? 1 : 0));
        if (!isDone) {
            failedNames.add(piece);
        }
    }

    /** Of pieces that run side by side, the position has the oldest, which is the one that may hang. */
    private Position positionAfter(int done) {
        Map.Entry<String, Moment> oldest = open.firstEntry();
        return oldest == null
                ? new Position(done, "", Optional.empty())
                : new Position(
                        done, oldest.getKey(), Optional.of(oldest.getValue().wallTime()));
    }

    @Override
    public void lost(String piece) {
        lostNames.add(piece);
        lost.incrementAndGet();
        loop.execute(job.reports::pieceLost);
    }

    /**
     * Returns the end of a failure's text, which names the first pieces that this run has lost, and those that have
     * failed if asked.
     */
    String names(boolean withFailed) {
        JobPolicy policy = job.settings.policy();
        return (withFailed ? failedNames.text("failed pieces", policy) : "") + lostNames.text("lost pieces", policy);
    }

    /** Returns how long the longest piece of this run has taken. */
    long longestNanos() {
        return longestNanos;
    }

    Position position() {
        return position;
    }

    /** Returns how many pieces the slot has lost, in this run and in earlier ones. */
    int lostInSlot() {
        return lost.get();
    }

    void noteBeginning() {
        PieceNotes now = present();
        notes.write(stored -> stored.with(stored.unfinished().pieces().at(now.position())));
    }

    private void noteAfter(long nanos) {
        if (!hasEnded) {
            timer = loop.schedule(nanos, () -> note().thenRun(() -> loop.execute(() -> noteAfter(NOTE_NANOS))));
        }
    }

    /** The name of a piece may be personal data, as the message of an exception may. */
    private PieceNotes present() {
        Position at = position;
        String name = job.settings.policy().messagesKept().isZero() ? "" : JobRecordText.field(at.piece());
        return PieceNotes.NONE
                .at(Optional.of(new Position(at.done(), name, at.since())))
                .withLost(slot, lost.get());
    }

    private CompletableFuture<Boolean> note() {
        PieceNotes now = present();
        if (now.equals(noted)) {
            return CompletableFuture.completedFuture(true);
        }
        return notes.write(stored -> stored.with(
                        stored.unfinished().pieces().at(now.position()).withLost(slot, now.lostIn(slot))))
                .whenComplete((isWritten, failure) -> loop.execute(() -> noted = isWritten ? now : noted));
    }

    /** Stops following the run. Completes when losses that were not noted yet are written, or the store has failed. */
    CompletableFuture<Boolean> end() {
        hasEnded = true;
        if (timer != null) {
            timer.cancel();
        }
        return lost.get() == noted.lostIn(slot) ? CompletableFuture.completedFuture(true) : note();
    }
}
