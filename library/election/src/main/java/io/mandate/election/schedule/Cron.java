package io.mandate.election.schedule;

/** A schedule that {@link Schedule#cron} has parsed. */
@SuppressWarnings("deprecation") // It serves the deprecated interface.
record Cron(io.mandate.election.Schedule current) implements Schedule {}
