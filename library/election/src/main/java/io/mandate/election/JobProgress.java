package io.mandate.election;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How far a job has got, and what it has left undone. For a job with partitions, it covers all of them. Like a
 * {@link JobStatus}, it is for display and monitoring.
 *
 * @param runs the runs in progress: at most one, or one for each partition
 * @param usual how long the job's recent successful first attempts suggest that a slot takes; empty if there were none
 * @param unfinishedSince the oldest slot that has begun and has not succeeded. A slot that was given up counts until it
 *     is {@linkplain Jobs#dismiss dismissed}, or, if it had only one attempt, until a later run succeeds. A monitor of
 *     a job that catches up is told of it in either case
 * @param failedSlots how many of these unfinished slots have had an attempt without success
 * @param behind the recent slots that some partitions have begun and others have not reached, the latest first
 * @param lost the last slots that have lost pieces and were not dismissed, the latest first
 * @param openRequest the requested slot that runs or waits, if there is one
 * @param pausedPartitions how many partitions are paused; 1 for a paused job without partitions
 * @apiNote For applications with jobs.
 */
public record JobProgress(
        List<Running> runs,
        Optional<Duration> usual,
        Optional<Instant> unfinishedSince,
        int failedSlots,
        List<Behind> behind,
        List<Lost> lost,
        Optional<Instant> openRequest,
        int pausedPartitions) {
    /**
     * A run in progress. A run in {@linkplain io.mandate.election.job.Pieces pieces} notes its position after two
     * seconds, and then at most every ten seconds.
     *
     * @param name the name of the job or partition
     * @param waits whether the run waits for a permit at the pool, or among the partitions of its instance
     * @param piecesDone how many pieces the run has finished or skipped
     * @param piece the name of the piece that the run is in; empty if it is in none, or if the job
     *     {@linkplain ScheduleBuilder#failureMessagesKept keeps no messages}
     * @param pieceBegan when that piece began; empty if the run is in none
     * @param slowAt from when the run counts as slow: after three times as long as the job's longer runs and a minute,
     *     or, if no slot has succeeded in its first attempt, after five minutes in one piece
     */
    public record Running(
            String name,
            JobRun run,
            boolean waits,
            int piecesDone,
            String piece,
            Optional<Instant> pieceBegan,
            Optional<Instant> slowAt) {
        /** Returns whether the run counts as slow at the given time. */
        public boolean isSlowAt(Instant now) {
            return slowAt.filter(limit -> !limit.isAfter(now)).isPresent();
        }
    }

    /**
     * The pieces of one slot that run {@linkplain io.mandate.election.job.Pieces#atMostOnce at most once}, and whose
     * work has thrown or was aborted. The run's failure names the first of them, and the log names all.
     */
    public record Lost(Instant slot, int pieces) {}

    /** A slot, and how many partitions have not reached it, as when they still retry an earlier one. */
    public record Behind(Instant slot, int partitions) {}

    /** Copies the lists. */
    public JobProgress {
        runs = List.copyOf(runs);
        behind = List.copyOf(behind);
        lost = List.copyOf(lost);
    }
}
