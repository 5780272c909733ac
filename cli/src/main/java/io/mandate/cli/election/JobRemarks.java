package io.mandate.cli.election;

import io.mandate.cli.output.Fields;
import io.mandate.console.view.JobConcerns;
import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.UnfinishedSlots;
import java.util.ArrayList;
import java.util.List;

/** The sentences that {@code mandate jobs} prints about a job below its table. */
final class JobRemarks {
    /** A job may have 256 runs in progress, which would bury the other jobs. */
    private static final int RUNS_SHOWN_MAX = 3;

    private JobRemarks() {}

    static List<String> of(JobRows.Shown shown) {
        JobConcerns job = shown.concerns();
        List<String> remarks = new ArrayList<>();
        if (!shown.partitions().isEmpty()) {
            remarks.add(shown.partitions().size() + " partitions, which --partitions prints"
                    + (job.isPartlyPaused()
                            ? "; paused among them: " + job.progress().pausedPartitions()
                            : ""));
        }
        job.status()
                .lastRun()
                .filter(run -> run.result() != JobRun.Result.SUCCEEDED)
                .map(JobRun::failure)
                .filter(failure -> !failure.isEmpty())
                .ifPresent(failure -> remarks.add(Fields.printable(failure)));
        List<JobProgress.Running> runs = shown.runs();
        if (!shown.partitions().isEmpty() && !runs.isEmpty()) {
            remarks.add("partitions in progress: " + runs.size() + ", with " + pieces(job.piecesDone()) + " done");
        }
        runs.stream()
                .limit(RUNS_SHOWN_MAX)
                .map(run -> text(shown, run))
                .filter(text -> !text.isEmpty())
                .forEach(remarks::add);
        job.unfinished().slots().forEach(slot -> remarks.add("slot " + slot.slot() + text(job, slot)));
        job.progress().behind().forEach(slot -> remarks.add(text(slot)));
        job.progress()
                .lost()
                .forEach(lost -> remarks.add("slot " + lost.slot() + " has lost " + pieces(lost.pieces())));
        return remarks;
    }

    /** Returns an empty text if nothing is known but that the run is in progress. */
    private static String text(JobRows.Shown shown, JobProgress.Running run) {
        List<String> facts = new ArrayList<>();
        if (run.isSlowAt(shown.now())) {
            facts.add("is slow"
                    + shown.concerns()
                            .progress()
                            .usual()
                            .map(usual -> " (usually " + RunRows.seconds(usual) + ")")
                            .orElse(""));
        }
        if (run.waits()) {
            facts.add("waits for a permit");
        }
        if (run.piecesDone() > 0 || run.pieceBegan().isPresent()) {
            facts.add("has done " + pieces(run.piecesDone()));
        }
        if (run.pieceBegan().isPresent()) {
            facts.add("is in " + (run.piece().isEmpty() ? "a piece" : "'" + Fields.printable(run.piece()) + "'")
                    + " since " + JobRows.time(run.pieceBegan()));
        }
        String subject = shown.partitions().isEmpty() ? "its run" : Fields.printable(run.name());
        return facts.isEmpty() ? "" : subject + " " + String.join(", ", facts);
    }

    private static String text(JobConcerns job, UnfinishedSlots.Slot slot) {
        if (slot.nextAttempt().isPresent()) {
            return " has attempt " + (slot.attempts() + 1) + " from " + JobRows.time(slot.nextAttempt());
        }
        return job.isGivenUp(slot)
                ? " was given up after attempt " + slot.attempts()
                : " is missing in some partitions, which --retry repairs";
    }

    private static String text(JobProgress.Behind behind) {
        return "slot " + behind.slot() + " has not begun in " + behind.partitions() + " of the partitions";
    }

    private static String pieces(int count) {
        return count + (count == 1 ? " piece" : " pieces");
    }
}
