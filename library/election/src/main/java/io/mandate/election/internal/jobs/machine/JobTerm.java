package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.TermOrigin;

/**
 * An immutable description of the current leadership term for the {@link JobsMachine}, which must not use the live term
 * because that reads clocks.
 */
public record JobTerm(String candidate, long token, TermOrigin origin) {}
