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
 * Runs a method of a singleton by the clock, on the leader. Each slot is claimed in the store before the run, so a
 * change of leader does not repeat it: see {@link io.mandate.election.LeaderSchedule}.
 *
 * <p>The method may take a {@link io.mandate.election.Run}, which has the term and the operation id for a guard, as in
 * {@code guard.runOnce(run.term(), run.operationId(), work)}. It may also take the {@link io.mandate.election.Term},
 * and the slot as an {@link java.time.Instant}.
 *
 * <p>The method returns nothing, and its thread is interrupted when the term is over. Or it returns a future or a
 * reactive type such as {@code Mono}, or is a {@code suspend} function: then the run lasts until that completes, and it
 * is cancelled instead.
 *
 * <p>Give one of {@link #cron}, {@link #fixedRate} and {@link #fixedDelay}. Placeholders and SpEL are resolved in all
 * texts. Durations are written as {@code 90s}, {@code 1h30m} or {@code PT90S}.
 */
@Documented
@Reflective
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface LeaderScheduled {
    /**
     * A {@linkplain io.mandate.election.Schedule#cron cron expression} with six fields as in {@code @Scheduled}, with
     * five, or a macro. Here and in the two durations, {@code "-"} turns the job off.
     */
    String cron() default "";

    /** The time zone of {@link #cron}; by default that of the JVM, which must then be the same everywhere. */
    String zone() default "";

    /** The period, counted from 1970: 100 ms to ten years. */
    String fixedRate() default "";

    /** The time from the end of a run to the next one, as {@link #fixedRate}. */
    String fixedDelay() default "";

    /** The name of the election; by default {@code mandate.election}. */
    String election() default "";

    /**
     * The name under which the store keeps the last slot; by default {@code bean.method}, which changes when you rename
     * them.
     */
    String name() default "";

    /** What happens to slots that passed without a leader, or whose run was cut off. */
    MissedRuns missedRuns() default MissedRuns.SKIP;

    /** What happens to a slot whose run has failed. */
    FailedRuns failedRuns() default FailedRuns.NEXT_SLOT;

    /** How late a slot may still begin with {@link MissedRuns#SKIP}; by default {@code mandate.jobs.late-tolerance}. */
    String lateTolerance() default "";

    /** After how long a run is interrupted or cancelled; by default {@code mandate.jobs.time-limit}. */
    String timeLimit() default "";

    /** The most runs of one slot, including the first. */
    int attemptsMax() default Integer.MAX_VALUE;

    /** How long this instance waits after its start: see {@link io.mandate.election.ScheduleBuilder#initialDelay}. */
    String initialDelay() default "";
}
