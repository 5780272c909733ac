package io.mandate.console.view;

import io.mandate.election.JobProgress;
import java.time.Duration;
import java.time.Instant;

/** Adds to the row of a job how far its runs have got, and what the job has left undone. */
final class ProgressView {
    private ProgressView() {}

    static void addTo(Fields row, JobConcerns job) {
        JobProgress progress = job.progress();
        job.runsByUrgency().stream().findFirst().ifPresent(first -> row.with("progress", row(job, first)));
        progress.lost().stream()
                .limit(Views.ROWS_MAX)
                .forEach(lost -> row.add(
                        "lost",
                        new Fields().with("slot", lost.slot().toString()).with("pieces", lost.pieces())));
        row.with("open_request", progress.openRequest().map(Instant::toString).orElse(""))
                .with("given_up_slot", job.givenUpSlot().map(Instant::toString).orElse(""))
                .with("given_up", (int)
                        job.unfinished().slots().stream().filter(job::isGivenUp).count())
                .with("owes_slot", job.owesSlot())
                .with("paused_partitions", job.isPartlyPaused() ? progress.pausedPartitions() : 0);
    }

    private static Fields row(JobConcerns job, JobProgress.Running first) {
        JobProgress progress = job.progress();
        return new Fields()
                .with("runs", progress.runs().size())
                .with("waiting_runs", (int) progress.runs().stream()
                        .filter(JobProgress.Running::waits)
                        .count())
                .with("pieces_done", job.piecesDone())
                .with("piece", JobView.shown(first.piece()))
                .with("piece_began_millis", JobView.millis(first.pieceBegan()))
                .with("slow_at_millis", JobView.millis(first.slowAt()))
                .with("usual_millis", progress.usual().map(Duration::toMillis).orElse(0L));
    }
}
