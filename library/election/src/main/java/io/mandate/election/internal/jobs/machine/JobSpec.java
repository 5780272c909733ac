package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.jobs.rules.JobPolicy;
import java.time.Duration;

/**
 * The settings and store keys of a scheduled job that the {@link JobsMachine} needs.
 *
 * @param spread whether the job has an election of its own
 * @param isPartition whether the job is a partition, which must not create its own record
 */
public record JobSpec(
        String name,
        String recordKey,
        String slotKey,
        JobPolicy policy,
        Duration initialDelay,
        boolean enabled,
        boolean spread,
        boolean isPartition) {}
