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
 * <p>The method returns nothing. It may take a {@link io.mandate.election.Term}, and an {@link java.time.Instant}: the
 * slot, which is a good operation id for a guard. Its thread is interrupted when the term is over. Give one of
 * {@link #cron}, {@link #fixedRate} and {@link #fixedDelay}. Placeholders are resolved in all texts.
 */
@Documented
@Reflective
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface LeaderScheduled {
    /** A cron expression as that of {@code @Scheduled}, with six fields; {@code "-"} turns the job off. */
    String cron() default "";

    /** The time zone of {@link #cron}; by default that of the JVM, which must then be the same everywhere. */
    String zone() default "";

    /** The period, as {@code 30s} or {@code PT30S}, counted from 1970: 100 ms to ten years. */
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
}
