package io.mandate.election;

import io.mandate.election.internal.job.ScheduleDriver;
import java.util.concurrent.CompletableFuture;

/**
 * Work that runs by the clock on the leader of an election; started by {@link Election#schedule}. It ends only when it
 * or its election is closed: a failed run is logged, a failed request to the store is repeated as long as the term
 * lasts, and after the term the candidate campaigns again.
 *
 * <p>The store keeps the last slot, and a leader claims each slot there by compare-and-set before the work runs. So one
 * leader runs the work of a slot. Another one repeats it only if the first run did not return and you chose
 * {@link MissedRuns#CATCH_UP} or {@link MissedRuns#LATEST}. A slot that does not run is logged, and reported to the
 * {@link ElectionMonitor}. {@link Jobs} shows and steers the job for all candidates. Slots follow the leader's wall
 * clock; {@link ScheduleBuilder#clockTolerance} bounds how far the clocks of two leaders may differ.
 *
 * <p>An open schedule keeps the JVM alive, unless its election has no {@linkplain ElectionBuilder#shutdownHook shutdown
 * hook}. Between runs it needs no thread of its own. Thread-safe.
 */
public final class LeaderSchedule implements AutoCloseable {
    private final ScheduleDriver driver;

    LeaderSchedule(ScheduleDriver driver) {
        this.driver = driver;
    }

    /** The name that distinguishes it from the other schedules of its election; empty by default. */
    public String name() {
        return driver.name();
    }

    /** The state, and the last failures, for health checks. */
    public ScheduleHealth health() {
        return driver.health();
    }

    /**
     * As {@link #close}, without waiting.
     *
     * @return completes when no run is under way. If no other schedule of the election is open, the candidate has left
     *     by then
     */
    public CompletableFuture<Void> closeAsync() {
        return driver.closeAsync();
    }

    /**
     * Starts no other run, and waits for the present one, which is interrupted after the election's drain timeout.
     * Leaves the election if no other schedule of it is open. Harmless when repeated.
     *
     * @throws IllegalStateException if the work itself calls it, which would wait for itself; nothing is closed then
     */
    @Override
    public void close() {
        driver.requireOtherThread("close()");
        closeAsync().join();
    }

    @Override
    public String toString() {
        return driver.toString();
    }
}
