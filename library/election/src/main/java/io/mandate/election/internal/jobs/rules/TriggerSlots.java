package io.mandate.election.internal.jobs.rules;

import io.mandate.election.spi.trigger.JobTrigger;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;

/**
 * Stands in for the schedule of a job whose slots a {@link JobTrigger} names one at a time. The rules use its function
 * only to judge whether a stored time is plausible.
 */
public record TriggerSlots(JobTrigger trigger) implements UnaryOperator<Instant> {
    @Override
    public Instant apply(Instant after) {
        return after.plus(Duration.ofMinutes(1));
    }
}
