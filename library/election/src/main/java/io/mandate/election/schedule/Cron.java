package io.mandate.election.schedule;

/** Adapts a cron schedule of the current API to the deprecated {@link Schedule} interface. */
@SuppressWarnings("deprecation") // It serves the deprecated interface.
record Cron(io.mandate.election.Schedule current) implements Schedule {}
