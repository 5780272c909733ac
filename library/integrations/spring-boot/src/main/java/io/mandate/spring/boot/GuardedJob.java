package io.mandate.spring.boot;

import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.core.annotation.AliasFor;

/**
 * Makes a method an <em>exactly-once</em> job, whose writes commit at most once for each slot. It acts like
 * {@code @Transactional} around a scheduled method. By default, a run that a crash has aborted is repeated, and a run
 * that throws is retried for up to one period, after which its slot is given up. The transaction and the repetition can
 * both change what existing code does; to keep a job's own transactions, make it session-guarded with
 * {@link LeaderOnly}.
 *
 * <p>The method is a {@code void} method of a singleton bean, and has exactly one of {@link #cron}, {@link #fixedRate}
 * and {@link #fixedDelay}. It runs in one transaction, which any exception rolls back. If it has a parameter of type
 * {@link io.mandate.election.job.Pieces}, it commits in pieces instead. It may also have the parameters of a
 * {@link LeaderScheduled} method, such as an {@link java.time.Instant} for the slot.
 *
 * <p>A write that would commit apart from the open transaction, or that is meant for another tenant, throws an
 * {@link io.mandate.election.job.UnguardedWriteException}. Transactions between pieces and after the commit are fenced.
 * Threads that a service starts without Spring, effects outside the database such as mail, and your own calls of the
 * method are not guarded.
 *
 * @apiNote For applications with jobs.
 */
@Documented
@LeaderScheduled
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface GuardedJob {
    /** A cron expression, as in {@link LeaderScheduled#cron}. */
    @AliasFor(annotation = LeaderScheduled.class)
    String cron() default "";

    /** The time zone of {@link #cron}. Defaults to the JVM's time zone. */
    @AliasFor(annotation = LeaderScheduled.class)
    String zone() default "";

    /** The period between slots, as in {@link LeaderScheduled#fixedRate}. */
    @AliasFor(annotation = LeaderScheduled.class)
    String fixedRate() default "";

    /** The delay between runs, as in {@link LeaderScheduled#fixedDelay}. */
    @AliasFor(annotation = LeaderScheduled.class)
    String fixedDelay() default "";

    /**
     * The election whose leader runs the job. Defaults to the property {@code mandate.election}. A job that has
     * committed cannot leave its election, but can be {@linkplain #spread spread}.
     */
    @AliasFor(annotation = LeaderScheduled.class)
    String election() default "";

    /**
     * Whether the job has an election of its own, as in {@link LeaderScheduled#spread}. To change this for an existing
     * job, make a {@linkplain io.mandate.election.ElectionMove move}.
     */
    @AliasFor(annotation = LeaderScheduled.class)
    boolean spread() default false;

    /**
     * The number of partitions, as in {@link LeaderScheduled#partitions}. Each partition commits once for each slot.
     */
    @AliasFor(annotation = LeaderScheduled.class)
    int partitions() default 1;

    /**
     * The name of the job, which no other exactly-once job on the database may have. It is required, and must never
     * change: a job with another name repeats the slots of this one after a rollback.
     */
    @AliasFor(annotation = LeaderScheduled.class)
    String name() default "";

    /**
     * The policy for slots that passed without a leader, or whose run was aborted. By default they all run, so the
     * method must take the slot as an {@link java.time.Instant} or a {@link io.mandate.election.Run}, unless it has a
     * {@link #fixedDelay}.
     */
    @AliasFor(annotation = LeaderScheduled.class)
    MissedRuns missedRuns() default MissedRuns.CATCH_UP;

    /**
     * The policy for a run that has failed. By default the run is retried until the next slot is due, and a last time
     * then. After that, it is still retried for as long as it cannot begin a transaction, until the slot is a day old
     * if another database or transaction holds it up, and up to 3 times if it has lost its connection.
     */
    @AliasFor(annotation = LeaderScheduled.class)
    FailedRuns failedRuns() default FailedRuns.RETRY;

    /** The maximum duration of a run, as in {@link LeaderScheduled#timeLimit}. */
    @AliasFor(annotation = LeaderScheduled.class)
    String timeLimit() default "";

    /** The maximum number of attempts for one slot, including the first. By default only the policies limit it. */
    @AliasFor(annotation = LeaderScheduled.class)
    int attemptsMax() default Integer.MAX_VALUE;

    /** How long this instance waits after its start before it takes part in the job. */
    @AliasFor(annotation = LeaderScheduled.class)
    String initialDelay() default "";

    /**
     * The name or qualifier of the transaction manager. Defaults to the manager that {@code @Transactional} would use.
     */
    String transactionManager() default "";
}
