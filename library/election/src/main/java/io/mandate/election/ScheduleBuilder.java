package io.mandate.election;

import io.mandate.election.internal.Compatibility;
import io.mandate.election.internal.job.JobKeys;
import io.mandate.election.internal.job.ScheduleSettings;
import io.mandate.election.internal.job.Schedules;
import io.mandate.election.internal.runtime.ScheduleAccess;
import io.mandate.election.internal.schedule.JobPolicy;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Describes work that runs by the clock while a candidate leads. Not thread-safe. {@link #start} checks every setting;
 * its refusal names the setting, its bounds and what to do.
 */
public final class ScheduleBuilder {
    static {
        ScheduleAccess.install(
                slotAfter -> new ComputedSchedule(slotAfter, "computed by a framework"),
                schedule -> slot -> schedule.next(slot, slot));
    }

    private static final Duration CLOCK_TOLERANCE_DEFAULT = Duration.ofMinutes(1);

    private static final Duration LATE_TOLERANCE_DEFAULT = Duration.ofMinutes(1);

    private final Schedules schedules;
    private final Schedule schedule;
    private String name = "";
    private MissedRuns missedRuns = MissedRuns.SKIP;
    private FailedRuns failedRuns = FailedRuns.NEXT_SLOT;
    private Duration clockTolerance = CLOCK_TOLERANCE_DEFAULT;
    private Duration lateTolerance = LATE_TOLERANCE_DEFAULT;
    private Optional<Duration> timeLimit = Optional.empty();
    private int attemptsMax = Integer.MAX_VALUE;
    private Optional<Duration> initialDelay = Optional.empty();
    private CompletionStage<?> ready = CompletableFuture.completedFuture(true);
    private boolean spread;
    private boolean enabled = true;

    ScheduleBuilder(Schedules schedules, Schedule schedule) {
        this.schedules = schedules;
        this.schedule = Objects.requireNonNull(schedule, "schedule");
    }

    /**
     * The name of this schedule, if the election has several: up to {@value JobKeys#NAME_BYTES_MAX} bytes of UTF-8
     * without a slash; empty by default. It must be the same on all candidates, because the store keeps the last slot
     * under it.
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
     * How late a slot may still begin with {@link MissedRuns#SKIP}, 100 ms to a day; by default a minute, which covers
     * a hand-over and a failover. All slots within it run, one after the other.
     */
    public ScheduleBuilder lateTolerance(Duration tolerance) {
        this.lateTolerance = Objects.requireNonNull(tolerance, "lateTolerance");
        return this;
    }

    /**
     * How long one run may take, 1 ms to ten years; by default without a limit. Then its thread is interrupted. If that
     * ends the work, the run counts as failed; work that goes on and returns has succeeded. The term goes on, and the
     * next run waits until this one has returned.
     */
    public ScheduleBuilder timeLimit(Duration limit) {
        this.timeLimit = Optional.of(Objects.requireNonNull(limit, "timeLimit"));
        return this;
    }

    /**
     * The most runs of one slot, on all candidates together and including the first; by default without a bound. It
     * bounds {@link FailedRuns#RETRY}, and the repetitions of a run that kills its process.
     */
    public ScheduleBuilder attemptsMax(int attempts) {
        this.attemptsMax = attempts;
        return this;
    }

    /**
     * How long after its start, or after {@link #notBefore}, this candidate begins to campaign for the job; up to ten
     * years. Other candidates run it meanwhile. If a job with a fixed delay has never run, its first run is due then.
     */
    public ScheduleBuilder initialDelay(Duration delay) {
        this.initialDelay = Optional.of(Objects.requireNonNull(delay, "initialDelay"));
        return this;
    }

    /**
     * Lets this candidate campaign for the job only when a stage has completed, as when the application is ready. If
     * the stage fails, that is logged, and the schedule is closed.
     */
    public ScheduleBuilder notBefore(CompletionStage<?> ready) {
        this.ready = Objects.requireNonNull(ready, "ready");
        return this;
    }

    /**
     * Whether the job has an election of its own, {@code ELECTION/jobs/NAME}, so that the jobs of an application run on
     * different candidates; false by default. A hash of the names of job and candidate chooses among those that have
     * the job. It needs a {@link #name}. Its terms are those of that election, so it cannot share a guard's resource
     * with other jobs.
     */
    public ScheduleBuilder spread(boolean spread) {
        this.spread = spread;
        return this;
    }

    /** With false, the schedule starts but does nothing, as suits local runs and tests; true by default. */
    public ScheduleBuilder enabled(boolean enabled) {
        this.enabled = enabled;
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
        return startRuns(run -> work.run(run.term(), run.slot()));
    }

    /**
     * Starts the schedule as {@link #start} does, for work that writes through a guard: its {@link Run} has the term
     * and an operation id.
     */
    public LeaderSchedule startRuns(RunWork work) {
        Objects.requireNonNull(work, "work");
        JobPolicy policy = new JobPolicy(
                schedule, missedRuns, failedRuns, clockTolerance, lateTolerance, attemptsMax, initialDelay.isPresent());
        JobKeys keys = new JobKeys(schedules.electionName(), name);
        return new LeaderSchedule(schedules.start(
                new ScheduleSettings(
                        keys,
                        policy,
                        timeLimit,
                        initialDelay.orElse(Duration.ZERO),
                        ready,
                        enabled,
                        spread,
                        Compatibility.isEarlier()),
                work));
    }
}
