package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.PieceNotes;

/**
 * What the work of a run has reported. The leader stores it in the same write as the run's end, so that a failure of
 * the store cannot separate the two. Pure and immutable.
 *
 * @param countsOnce whether the work skips what its slot has committed
 * @param hasAdvanced whether it has committed a piece that no earlier attempt had committed
 * @param lostPieces how many pieces its slot has lost, in this run and in earlier ones
 */
public record WorkReport(boolean countsOnce, boolean hasAdvanced, int lostPieces) {
    public static final WorkReport NONE = new WorkReport(false, false, 0);

    /** Returns the job with this report, before the run's end is recorded. */
    public JobRecord addedTo(JobRecord job, JobRun ended) {
        PieceNotes notes = job.unfinished().pieces();
        JobRecord counted =
                lostPieces > notes.lostIn(ended.slot()) ? job.with(notes.withLost(ended.slot(), lostPieces)) : job;
        JobRecord joined = countsOnce ? Steering.joined(counted, ended) : counted;
        return hasAdvanced ? Attempts.advanced(joined, ended) : joined;
    }
}
