package io.mandate.election;

import io.mandate.election.internal.jobs.driver.StartedSchedule;
import java.util.concurrent.CompletableFuture;

/**
 * A started job on one candidate: work that runs by the clock while the candidate leads. Create it with
 * {@link Election#schedule}.
 *
 * <p>A schedule ends only when the schedule or its election is closed. A failed run is logged, a failed request to the
 * store is retried as long as the term lasts, and the candidate campaigns again when its term has ended.
 *
 * <p>The store keeps the last slot, and the leader claims each slot by compare-and-set before the work runs, so only
 * one leader begins the work of a slot. A later leader repeats a slot only if the run was aborted and you chose
 * {@link MissedRuns#CATCH_UP} or {@link MissedRuns#LATEST}, or if the run failed and you chose
 * {@link FailedRuns#RETRY}. A slot that does not run is logged, and reported to the {@link ElectionMonitor}.
 * {@link Jobs} reads and controls the job for all candidates.
 *
 * <p>Slots follow the leader's wall clock; {@link ScheduleBuilder#clockTolerance} bounds how far the clocks of two
 * leaders may differ.
 *
 * <p>An open schedule keeps the JVM alive, unless its election has no {@linkplain ElectionBuilder#shutdownHook shutdown
 * hook}. A schedule needs no thread of its own between runs. This class is thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class LeaderSchedule implements AutoCloseable {
    private final StartedSchedule schedule;

    LeaderSchedule(StartedSchedule schedule) {
        this.schedule = schedule;
    }

    /** Returns the name that distinguishes this schedule from the other schedules of its election; empty by default. */
    public String name() {
        return schedule.name();
    }

    /** Returns the state of this schedule and its last failures, for health checks. */
    public ScheduleHealth health() {
        return schedule.health();
    }

    /**
     * Starts to {@linkplain #close close} this schedule, without blocking.
     *
     * @return a future that completes when no run is in progress. If no other schedule of the candidate is open, the
     *     candidate has left the election by then
     */
    public CompletableFuture<Void> closeAsync() {
        return schedule.closeAsync();
    }

    /**
     * Closes this schedule, and waits until the current run has returned. No further run begins, and the current run is
     * interrupted after the drain timeout of the election. The candidate leaves the election if it has no other open
     * schedule. Further calls have no effect.
     *
     * @throws IllegalStateException if called by the work of this schedule, which would wait for itself; nothing is
     *     closed in that case
     */
    @Override
    public void close() {
        schedule.requireOtherThread("close()");
        closeAsync().join();
    }

    @Override
    public String toString() {
        return schedule.toString();
    }
}
