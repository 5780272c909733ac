package io.mandate.election.schedule;

/** @deprecated use {@link io.mandate.election.ScheduledWork} */
@Deprecated
@FunctionalInterface
public interface ScheduledWork extends io.mandate.election.ScheduledWork {}
