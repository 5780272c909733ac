package io.mandate.election;

import io.mandate.election.internal.elections.runtime.ScheduleAccess;
import io.mandate.election.internal.jobs.admin.JobKeys;
import io.mandate.election.internal.jobs.driver.RunPlaces;
import io.mandate.election.internal.jobs.driver.ScheduleSettings;
import io.mandate.election.internal.jobs.driver.Schedules;
import io.mandate.election.internal.jobs.rules.JobPolicy;
import io.mandate.election.internal.jobs.rules.TriggerSlots;
import io.mandate.election.internal.shared.JobForm;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A builder for a job, which is work that runs by the clock while a candidate leads; {@link Election#schedule} returns
 * one.
 *
 * <p>{@link #start} and {@link #startRuns} validate the settings. The message of the exception names the setting, its
 * bounds and the remedy. This class is not thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class ScheduleBuilder {
    static {
        ScheduleAccess.install(
                slotAfter -> new ComputedSchedule(
                        slotAfter,
                        slotAfter instanceof TriggerSlots slots
                                ? slots.trigger().description()
                                : "computed by a framework"),
                schedule -> slot -> schedule.next(slot, slot));
    }

    private static final Duration CLOCK_TOLERANCE_DEFAULT = Duration.ofMinutes(1);

    private static final Duration LATE_TOLERANCE_DEFAULT = Duration.ofMinutes(1);

    private static final Duration MESSAGES_KEPT_DEFAULT = Duration.ofDays(7);

    private final Schedules schedules;
    private final Schedule schedule;
    private String name = "";
    private MissedRuns missedRuns = MissedRuns.SKIP;
    private FailedRuns failedRuns = FailedRuns.NEXT_SLOT;
    private Duration clockTolerance = CLOCK_TOLERANCE_DEFAULT;
    private Duration lateTolerance = LATE_TOLERANCE_DEFAULT;
    private Optional<Duration> timeLimit = Optional.empty();
    private int attemptsMax = Integer.MAX_VALUE;
    private Duration messagesKept = MESSAGES_KEPT_DEFAULT;
    private Optional<Duration> initialDelay = Optional.empty();
    private CompletionStage<?> ready = CompletableFuture.completedFuture(true);
    private boolean spread;
    private int partitions = 1;
    private int partitionsAtOnce = RunPlaces.DEFAULT;
    private boolean enabled = true;

    ScheduleBuilder(Schedules schedules, Schedule schedule) {
        this.schedules = schedules;
        this.schedule = Objects.requireNonNull(schedule, "schedule");
    }

    /**
     * Sets the name of the job, which is needed if the election has several jobs: up to {@value JobKeys#NAME_BYTES_MAX}
     * bytes of UTF-8, without slashes or control characters. The default is the empty name. The name must be the same
     * on all candidates, because the store keeps the job's last slot under it.
     */
    public ScheduleBuilder name(String name) {
        this.name = Objects.requireNonNull(name, "name");
        return this;
    }

    /** Sets the policy for slots that passed while no candidate ran the job; the default is {@link MissedRuns#SKIP}. */
    public ScheduleBuilder missedRuns(MissedRuns policy) {
        this.missedRuns = Objects.requireNonNull(policy, "missedRuns");
        return this;
    }

    /**
     * Sets the policy for slots whose run failed. The default is {@link FailedRuns#NEXT_SLOT}, so a failed run is not
     * retried.
     */
    public ScheduleBuilder failedRuns(FailedRuns policy) {
        this.failedRuns = Objects.requireNonNull(policy, "failedRuns");
        return this;
    }

    /**
     * Sets how far the wall clocks of two candidates may differ, from zero to one day; the default is one minute.
     *
     * <p>An earlier leader may have run a slot that is still in the future by this machine's clock. If that slot is
     * ahead of this machine's next slot by no more than the tolerance, the schedule waits until the slot has passed,
     * and does not run it again. A stored slot that is further ahead is logged and ignored, so slots may then run
     * twice.
     */
    public ScheduleBuilder clockTolerance(Duration tolerance) {
        this.clockTolerance = Objects.requireNonNull(tolerance, "clockTolerance");
        return this;
    }

    /**
     * Sets how late a slot may still begin under {@link MissedRuns#SKIP}, from 100 ms to one day. The default is one
     * minute, which covers a hand-over or a failover. All missed slots within the tolerance run, one after the other.
     */
    public ScheduleBuilder lateTolerance(Duration tolerance) {
        this.lateTolerance = Objects.requireNonNull(tolerance, "lateTolerance");
        return this;
    }

    /**
     * Sets how long one run may take before its thread is interrupted, from 1 ms to ten years; by default there is no
     * limit. If the interruption ends the work, the run counts as failed. If the work continues and returns normally,
     * the run has succeeded. In both cases the term continues, and the next run waits until the work has returned.
     */
    public ScheduleBuilder timeLimit(Duration limit) {
        this.timeLimit = Optional.of(Objects.requireNonNull(limit, "timeLimit"));
        return this;
    }

    /**
     * Sets the maximum number of runs of one slot, on all candidates together and including the first run. The number
     * must be at least 1; by default only the policies limit it. It bounds the retries of {@link FailedRuns#RETRY}, and
     * also the repetitions of a run that was aborted. A run that stops between two
     * {@linkplain io.mandate.election.job.Pieces pieces} for a hand-over does not count, so its work is called again.
     */
    public ScheduleBuilder attemptsMax(int attempts) {
        this.attemptsMax = attempts;
        return this;
    }

    /**
     * Sets how long the job's history keeps the first line of an exception's message, from zero to ten years; the
     * default is 7 days. Afterwards the history has only the exception's class. Choose zero if messages can contain
     * personal data. The log has the whole exception in any case.
     */
    public ScheduleBuilder failureMessagesKept(Duration time) {
        this.messagesKept = Objects.requireNonNull(time, "failureMessagesKept");
        return this;
    }

    /**
     * Sets how long this candidate waits before it campaigns for the job, from zero to ten years; by default it does
     * not wait. The delay counts from the start of the schedule, or from the completion of {@link #notBefore}. Other
     * candidates run the job meanwhile. If a job with a fixed delay has never run, its first run is due when the
     * initial delay ends.
     */
    public ScheduleBuilder initialDelay(Duration delay) {
        this.initialDelay = Optional.of(Objects.requireNonNull(delay, "initialDelay"));
        return this;
    }

    /**
     * Sets a stage that must complete before this candidate campaigns for the job, for example a stage that completes
     * when the application is ready. If the stage fails, the failure is logged, and the schedule is closed.
     */
    public ScheduleBuilder notBefore(CompletionStage<?> ready) {
        this.ready = Objects.requireNonNull(ready, "ready");
        return this;
    }

    /**
     * Sets whether the job has an election of its own, named {@code ELECTION/jobs/NAME}, so that the jobs of an
     * application can run on different candidates. The default is false. A hash of the job's name and the candidate's
     * name chooses the leader among the candidates that have the job.
     *
     * <p>A spread job needs a {@link #name}. Its terms belong to its own election, so it cannot share a guarded
     * resource with other jobs.
     */
    public ScheduleBuilder spread(boolean spread) {
        this.spread = spread;
        return this;
    }

    /**
     * Splits the job into partitions, from 1 to 256; the default is 1, which is a job without partitions. Each
     * partition runs every slot, as a {@linkplain #spread spread} job of its own with a name like {@code bill~3of16},
     * and the candidates that have the job share the partitions evenly. The work gets its partition from
     * {@link io.mandate.election.job.JobPartition#of}. The job needs a {@link #name}, and all other settings apply to
     * each partition.
     *
     * <p>To change the count, {@linkplain Jobs#pause pause} the job between two slots, deploy, and resume it. Until
     * then, a candidate with another count runs nothing; {@link Jobs#checkPartitions} tells so before the start.
     */
    public ScheduleBuilder partitions(int count) {
        this.partitions = count;
        return this;
    }

    /**
     * Sets the most runs of this job's {@linkplain #partitions partitions} that work at once on one candidate, at least
     * 1. The default is 4. Further runs wait in order, which counts towards no time limit. A partition that waits for a
     * retry takes no place, and a run that has become {@linkplain JobProgress.Running#slowAt slow} gives up its own.
     * Runs that wait for each other need a place for each partition.
     */
    public ScheduleBuilder partitionsAtOnce(int runs) {
        this.partitionsAtOnce = runs;
        return this;
    }

    /**
     * Sets whether the job is enabled on this candidate; the default is true. A disabled schedule starts but never runs
     * its work, which is useful in local development and in tests.
     */
    public ScheduleBuilder enabled(boolean enabled) {
        this.enabled = enabled;
        return this;
    }

    /**
     * Starts the job, and returns at once. The candidate campaigns, and runs the work by the schedule whenever it
     * leads, until the schedule or the election is closed. All schedules of a candidate share its terms, unless they
     * are {@linkplain #spread spread}. Runs of one schedule never overlap on a candidate.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds
     * @throws IllegalStateException if the candidate is closed, already has a schedule of this name, or campaigns for
     *     work other than schedules
     */
    public LeaderSchedule start(ScheduledWork work) {
        Objects.requireNonNull(work, "work");
        return startRuns(run -> work.run(run.term(), run.slot()));
    }

    /**
     * Starts the job as {@link #start} does, with work that receives a {@link Run}. Use this method for work that
     * writes through a guard, because the {@link Run} has both the term and an operation id.
     */
    public LeaderSchedule startRuns(RunWork work) {
        Objects.requireNonNull(work, "work");
        JobPolicy policy = new JobPolicy(
                schedule,
                missedRuns,
                failedRuns,
                clockTolerance,
                lateTolerance,
                attemptsMax,
                initialDelay.isPresent(),
                messagesKept,
                schedule instanceof ComputedSchedule computed && computed.slotAfter() instanceof TriggerSlots slots
                        ? Optional.of(slots.trigger())
                        : Optional.empty(),
                JobForm.of(work));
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
                        partitions,
                        partitionsAtOnce,
                        Optional.empty()),
                work));
    }
}
