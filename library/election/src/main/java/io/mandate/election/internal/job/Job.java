package io.mandate.election.internal.job;

import io.mandate.election.RunWork;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.internal.schedule.JobRules;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The parts of one schedule that stay the same in all of its roles and terms.
 *
 * @param shown written on the loop, and read by any thread that asks for the schedule's health
 */
record Job(
        ScheduleSettings settings,
        RunWork work,
        JobRules rules,
        JobReports reports,
        JobRecords records,
        AtomicReference<Shown> shown) {

    /** What the schedule is doing, for its health. */
    record Shown(ScheduleHealth.State state, String waitsFor, Optional<Instant> slot) {}

    String name() {
        return settings.name();
    }

    Shown state() {
        return Objects.requireNonNull(shown.get());
    }

    void show(ScheduleHealth.State state, String waitsFor, Optional<Instant> slot) {
        shown.set(new Shown(state, waitsFor, slot));
    }
}
