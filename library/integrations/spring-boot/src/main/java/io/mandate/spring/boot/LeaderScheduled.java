package io.mandate.spring.boot;

import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method of a singleton bean on a schedule, only on the leader. Each slot (a time at which a run is due) is
 * claimed in the store before the run, so a new leader does not repeat a completed run. See
 * {@link io.mandate.election.LeaderSchedule} for the guarantees. Its writes to SQL databases are {@linkplain #guarded
 * guarded}. Use {@link GuardedJob} if its work must count exactly once.
 *
 * <p>Set exactly one of {@link #cron}, {@link #fixedRate} and {@link #fixedDelay}. All string attributes may contain
 * placeholders and SpEL. Write durations as {@code 90s}, {@code 1h30m} or {@code PT90S}.
 *
 * <p>The method may have a parameter of type {@link io.mandate.election.Run}, which provides the term and the operation
 * id for a guard, as in {@code guard.runOnce(run.term(), run.operationId(), work)}. It may also have a
 * {@link io.mandate.election.Term} parameter, and an {@link java.time.Instant} parameter that receives the slot.
 *
 * <p>If the method returns {@code void}, its thread is interrupted when the term ends. The method may instead return a
 * future or a reactive type such as {@code Mono}, or be a Kotlin {@code suspend} function. The run then lasts until the
 * result completes, and the result is cancelled when the term ends.
 *
 * @apiNote For applications with jobs.
 */
@Documented
@Reflective
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface LeaderScheduled {
    /**
     * A {@linkplain io.mandate.election.Schedule#cron cron expression} with six fields as in {@code @Scheduled}, with
     * five fields as in crontab, or a macro such as {@code "@daily"}. The value {@code "-"} disables the job.
     */
    String cron() default "";

    /**
     * The time zone in which {@link #cron} is evaluated, such as {@code "UTC"}. Defaults to the time zone of the JVM,
     * which must then be the same on all instances.
     */
    String zone() default "";

    /**
     * The period between slots, from 100 ms to ten years. Slots are multiples of the period since the Unix epoch, so
     * all instances agree on them. The value {@code "-"} disables the job.
     */
    String fixedRate() default "";

    /**
     * The delay from the end of one run to the start of the next, from 100 ms to ten years. The value {@code "-"}
     * disables the job.
     */
    String fixedDelay() default "";

    /** The name of the election whose leader runs the job. Defaults to the property {@code mandate.election}. */
    String election() default "";

    /**
     * Whether the job has an election of its own, so that it can run on another instance than the other jobs. The
     * property {@code mandate.jobs.spread} turns this on for all jobs. The job keeps its slots and its history. To
     * change this for a job that writes through a guard, make a {@linkplain io.mandate.election.ElectionMove move}.
     *
     * @see io.mandate.election.ScheduleBuilder#spread
     */
    boolean spread() default false;

    /**
     * The number of partitions, from 1 to 256. With more than one, the method runs once for each partition and slot, on
     * all instances, and needs a parameter of type {@link io.mandate.election.job.JobPartition}. To change the number,
     * pause the job between two slots, deploy, and resume it; otherwise the instance does not start.
     *
     * @see io.mandate.election.ScheduleBuilder#partitions
     */
    int partitions() default 1;

    /**
     * The name under which the store keeps the job's status and last slot. Defaults to {@code beanName.methodName}, so
     * without an explicit name, renaming the bean or the method creates a new job.
     */
    String name() default "";

    /**
     * Whether a replaced leader is kept from committing to the application's SQL databases. While the leader leads, the
     * job does exactly what it does without the guard: it gets no transaction, no retry and no refusal. The guard
     * covers the tasks that the job gives to Spring's executor beans and to {@code @Async} methods. It has no effect in
     * an application without a {@code DataSource} bean.
     *
     * @see io.mandate.election.job.SessionGuard
     */
    boolean guarded() default true;

    /** The policy for slots that passed without a leader, or whose run was aborted. By default they are skipped. */
    MissedRuns missedRuns() default MissedRuns.SKIP;

    /** The policy for a slot whose run has failed. By default the run is not retried. */
    FailedRuns failedRuns() default FailedRuns.NEXT_SLOT;

    /**
     * How long after its slot a run may still start under {@link MissedRuns#SKIP}. Defaults to the property
     * {@code mandate.jobs.late-tolerance}, which is one minute unless it is set.
     */
    String lateTolerance() default "";

    /**
     * The maximum duration of a run, after which the run is interrupted or cancelled. Defaults to the property
     * {@code mandate.jobs.time-limit}; if neither is set, there is no limit.
     */
    String timeLimit() default "";

    /**
     * The maximum number of attempts for one slot on all instances together, including the first. Unlimited by default.
     */
    int attemptsMax() default Integer.MAX_VALUE;

    /**
     * How long this instance waits after its start before it takes part in the job. Other instances may run the job
     * meanwhile. See {@link io.mandate.election.ScheduleBuilder#initialDelay}.
     */
    String initialDelay() default "";
}
