package io.mandate.election.schedule;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link io.mandate.election.ScheduledWork}
 */
@Deprecated
@FunctionalInterface
public interface ScheduledWork extends io.mandate.election.ScheduledWork {}
