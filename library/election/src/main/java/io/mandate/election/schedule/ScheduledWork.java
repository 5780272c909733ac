package io.mandate.election.schedule;

/**
 * @apiNote Kept for compatibility.
 * @since 0.0.1
 * @deprecated use {@link io.mandate.election.ScheduledWork}
 */
@Deprecated
@FunctionalInterface
public interface ScheduledWork extends io.mandate.election.ScheduledWork {}
