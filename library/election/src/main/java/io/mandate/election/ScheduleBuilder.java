package io.mandate.election;

import io.mandate.election.internal.driver.ScheduleSettings;
import io.mandate.election.internal.driver.Schedules;
import io.mandate.election.internal.runtime.ScheduleAccess;
import java.time.Duration;
import java.util.Objects;

/**
 * Describes work that runs by the clock while a candidate leads. Not thread-safe. {@link #start} checks every setting;
 * its refusal names the setting, its bounds and what to do.
 */
public final class ScheduleBuilder {
    static {
        ScheduleAccess.install(ComputedSchedule::new, schedule -> slot -> schedule.next(slot, slot));
    }

    private static final Duration CLOCK_TOLERANCE_DEFAULT = Duration.ofMinutes(1);

    private final Schedules schedules;
    private final Schedule schedule;
    private String name = "";
    private MissedRuns missedRuns = MissedRuns.SKIP;
    private FailedRuns failedRuns = FailedRuns.NEXT_SLOT;
    private Duration clockTolerance = CLOCK_TOLERANCE_DEFAULT;

    ScheduleBuilder(Schedules schedules, Schedule schedule) {
        this.schedules = schedules;
        this.schedule = Objects.requireNonNull(schedule, "schedule");
    }

    /**
     * The name of this schedule, if the election has several: up to {@value ScheduleSettings#NAME_BYTES_MAX} bytes of
     * UTF-8 without a slash; empty by default. It must be the same on all candidates, because the store keeps the last
     * slot under it.
     */
    public ScheduleBuilder name(String name) {
        this.name = Objects.requireNonNull(name, "name");
        return this;
    }

    /** The policy for slots that passed while no candidate led; by default {@link MissedRuns#SKIP}. */
    public ScheduleBuilder missedRuns(MissedRuns policy) {
        this.missedRuns = Objects.requireNonNull(policy, "missedRuns");
        return this;
    }

    /**
     * The policy for slots whose run failed; by default {@link FailedRuns#NEXT_SLOT}, so that no slot runs twice unless
     * you ask for it.
     */
    public ScheduleBuilder failedRuns(FailedRuns policy) {
        this.failedRuns = Objects.requireNonNull(policy, "failedRuns");
        return this;
    }

    /**
     * How far the wall clocks of two candidates may differ, 0 to a day; by default a minute. An earlier leader may have
     * run a slot that is still ahead by this machine's clock. If it is ahead of this machine's next slot by no more
     * than the tolerance, the schedule waits for its time and does not run it again. A slot further ahead is logged and
     * ignored.
     */
    public ScheduleBuilder clockTolerance(Duration tolerance) {
        this.clockTolerance = Objects.requireNonNull(tolerance, "clockTolerance");
        return this;
    }

    /**
     * Campaigns, and runs the work by the schedule whenever this candidate leads, until the schedule or the election is
     * closed. All schedules of a candidate run in its terms, each one run at a time.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds
     * @throws IllegalStateException if the election is closed, has a schedule of this name or campaigns for other work
     */
    public LeaderSchedule start(ScheduledWork work) {
        Objects.requireNonNull(work, "work");
        return new LeaderSchedule(
                schedules.start(new ScheduleSettings(name, schedule, missedRuns, failedRuns, clockTolerance), work));
    }
}
