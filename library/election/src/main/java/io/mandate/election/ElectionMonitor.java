package io.mandate.election;

import java.time.Duration;
import java.time.Instant;

/**
 * A receiver of the events of all elections, locks, partitions and jobs of a runtime, for metrics. Register a monitor
 * with {@link ElectionRuntime#addMonitor}.
 *
 * <p>Calls come in order and one at a time, on a worker thread, and must return quickly. While 100,000 calls are queued
 * for a monitor, further calls are dropped, and the loss is logged.
 *
 * @apiNote For integrations.
 */
public interface ElectionMonitor {
    /** The kind of object that a term belongs to. */
    enum Kind {
        /** An {@link Election}. */
        ELECTION,
        /** A {@link DistributedLock}. */
        LOCK,
        /** A partition of a workload or of a job. */
        PARTITION
    }

    /**
     * The election, lock or workload that an event is about.
     *
     * @param kind whether the subject is an election, a lock or a partition
     * @param name the name of the election or lock; for a partition, the name of its workload, or
     *     {@code ELECTION/jobs/NAME} for its job
     */
    record Subject(Kind kind, String name) {}

    /**
     * A job that a candidate of this runtime has started.
     *
     * @param election the election of the candidate that started the job, even if the job is spread and has an election
     *     of its own
     * @param name the name of the job's schedule, or {@linkplain io.mandate.election.job.JobPartition#named of one of
     *     its partitions}
     */
    record Job(String election, String name) {}

    /** Called when a candidate begins to campaign. */
    default void campaigns(Subject subject) {}

    /** Called when a term has begun. */
    default void termBegan(Subject subject, Term term) {}

    /** Called when a term has ended, with the reason and the length of the term. */
    default void termEnded(Subject subject, Term term, TermEnd why, Duration lasted) {}

    /**
     * Called when the store has confirmed that a resigning leader has left, so that the next candidate may lead.
     *
     * @param took the time since the leader was asked to finish or, if it was not asked, since its work returned
     */
    default void handedOver(Subject subject, Duration took) {}

    /** Called when a guard has refused a write, usually because a later term has begun. */
    default void writeRefused(Subject subject) {}

    /**
     * Called when a request to renew a lease has succeeded or failed, with the duration of the request. Renewals that a
     * store may omit are not reported.
     */
    default void renewalAnswered(boolean renewed, Duration took) {}

    /**
     * Called when the status of a job has changed in the store. A candidate that does not lead sees a change within a
     * minute.
     */
    default void jobChanged(Job job, JobStatus status) {}

    /** Called as {@link #jobChanged} is, when the progress of a job or partition has changed. */
    default void jobProgressed(Job job, JobProgress progress) {}

    /** Called when a run on a candidate of this runtime finds that a piece is {@linkplain JobProgress#lost lost}. */
    default void pieceLost(Job job) {}

    /** Called when a run has begun on a candidate of this runtime. */
    default void runBegan(Job job, JobRun run) {}

    /**
     * Called when a run has ended on a candidate of this runtime, and when a leader of this runtime finds that a run of
     * an earlier term was aborted.
     */
    default void runEnded(Job job, JobRun run) {}

    /**
     * Called when a leader of this runtime finds slots that will not run. In rare cases, the next leader reports the
     * same slots again.
     */
    default void slotsSkipped(Job job, SkippedSlots slots) {}

    /**
     * Called when a leader of this runtime gives up a slot that has begun and not succeeded. In rare cases, the next
     * leader reports the same slot again.
     */
    default void slotGivenUp(Job job, Instant slot) {}

    /** Called when a run begins to wait, because other exactly-once jobs have their share of the connection pool. */
    default void runWaits(Job job) {}

    /** Called when the wait of {@link #runWaits} has ended. */
    default void runWaited(Job job, Duration took) {}

    /** Called when the schedule of a job has been closed on a candidate of this runtime. */
    default void jobClosed(Job job) {}
}
