package io.mandate.election;

import java.time.Instant;
import java.util.Optional;

/**
 * The status of a job in the store, which is the same for all candidates. The status is for display and monitoring; do
 * not use it to decide whether to run work.
 *
 * <p>The status of a {@linkplain ScheduleBuilder#partitions partitioned} job has the sums of its partitions, and their
 * earliest next slot, run in progress and last success. Its last run is a failed one if the last run of any partition
 * has failed.
 *
 * @param name the name of the job's schedule
 * @param schedule a description of the job's times, such as {@code cron 0 3 * * * Europe/Berlin}
 * @param paused whether the job is {@linkplain Jobs#pause paused}
 * @param runRequested whether a {@linkplain Jobs#runNow requested run} is waiting to begin
 * @param nextSlot the first slot that has neither begun nor been skipped, which is in the past if no candidate runs the
 *     job. It is empty while a job with a fixed delay runs, and after a pause until the leader has counted the skipped
 *     slots
 * @param running the run that is in progress, if any
 * @param lastRun the last run that has ended, if any
 * @param lastSuccess when the last successful run ended, if there was one
 * @param runs the number of runs that have ended, with any result
 * @param failures the number of ended runs that did not succeed
 * @param skips the number of slots that were {@linkplain SkippedSlots skipped}
 * @apiNote For applications with jobs.
 */
public record JobStatus(
        String name,
        String schedule,
        boolean paused,
        boolean runRequested,
        Optional<Instant> nextSlot,
        Optional<JobRun> running,
        Optional<JobRun> lastRun,
        Optional<Instant> lastSuccess,
        long runs,
        long failures,
        long skips) {}
