package io.mandate.election.internal.jobmachine;

import io.mandate.election.ScheduleHealth;
import java.time.Instant;
import java.util.Optional;

/**
 * What a job is doing.
 *
 * @param endsWithTerm whether the wait lasts until the term's deadline, which only the driver knows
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
