package io.mandate.election.internal.jobmachine;

import io.mandate.election.internal.schedule.JobPolicy;
import java.time.Duration;

/**
 * The settings of a job, as far as its machine needs them.
 *
 * @param dropsLateSlots whether a term begins as on 0.0.2
 */
public record JobSpec(
        String name,
        String recordKey,
        String slotKey,
        JobPolicy policy,
        Duration initialDelay,
        boolean enabled,
        boolean spread,
        boolean dropsLateSlots) {}
