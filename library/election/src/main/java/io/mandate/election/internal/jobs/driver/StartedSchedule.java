package io.mandate.election.internal.jobs.driver;

import io.mandate.election.ScheduleHealth;
import java.util.concurrent.CompletableFuture;

/** The implementation behind a public {@code LeaderSchedule}, which describes the methods. Thread-safe. */
public interface StartedSchedule {
    String name();

    ScheduleHealth health();

    CompletableFuture<Void> closeAsync();

    /**
     * Refuses a blocking call from this candidate's own work, which would wait for itself.
     *
     * @param call the call that would wait, for the message
     * @throws IllegalStateException if the work of this candidate calls it
     */
    void requireOtherThread(String call);
}
