package io.mandate.election.internal.jobs.machine;

import io.mandate.election.ScheduleHealth;
import java.time.Instant;
import java.util.Optional;

/**
 * What a scheduled job is doing and what it waits for, as the {@link JobsMachine} reports it. The driver adds the last
 * failures to make the public {@link ScheduleHealth}.
 *
 * @param endsWithTerm whether the wait lasts at most until the term's deadline, which the driver then adds to the text
 */
public record JobHealth(ScheduleHealth.State state, String waitsFor, Optional<Instant> slot, boolean endsWithTerm) {
    /** Returns the health of a job that has no term. */
    public static JobHealth beforeTerm(JobSpec spec, String election, boolean isReady) {
        String unready = spec.enabled()
                ? "the application to be ready, and then its initial delay of " + spec.initialDelay()
                : "nothing: it is switched off";
        return new JobHealth(
                ScheduleHealth.State.CAMPAIGNING,
                isReady ? "leadership of election " + election : unready,
                Optional.empty(),
                false);
    }

    /** Returns this health with the term's deadline in its text. */
    public JobHealth until(Instant deadline) {
        return new JobHealth(state, waitsFor + " for as long as its term lives, now until " + deadline, slot, false);
    }
}
