package io.mandate.election;

import io.mandate.election.internal.jobs.admin.JobAdmin;
import io.mandate.election.internal.jobs.admin.WholeJobs;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RefusedRequestException;
import io.mandate.election.store.StoreException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and controls the jobs of an election through the store, on whichever candidate they run. A job consists of the
 * schedules that have the same name on the candidates of the election. The caller need not be a candidate.
 *
 * <p>The name of a {@linkplain ScheduleBuilder#partitions partitioned} job stands for all its partitions. The name of a
 * partition, such as {@code bill~3of16}, stands for that partition alone.
 *
 * <p>No method blocks. A returned future fails with a {@link StoreException} if the store fails, in which case a change
 * may or may not have taken effect. It fails with a {@link NoSuchElementException} if the store has no job of the given
 * name, and with a {@link RefusedRequestException} if a request does not suit the job's state. A future may complete on
 * a thread of the store, so dependent stages must not block. This class is thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class Jobs {
    private final WholeJobs admin;

    Jobs(WholeJobs admin) {
        this.admin = admin;
    }

    /**
     * Returns an object for the jobs of the named election in the given store. A candidate can use
     * {@link Election#jobs} instead.
     *
     * @throws IllegalArgumentException if no election can have this name
     */
    public static Jobs of(LeaseStore store, String election) {
        return new Jobs(new WholeJobs(
                new JobAdmin(Objects.requireNonNull(store, "store"), election, Instant::now), WholeJobs::inRealTime));
    }

    /**
     * Reads the status of all jobs, sorted by name. The list has every job that a candidate has ever started, unless
     * the job was {@linkplain #forget forgotten}.
     */
    public CompletableFuture<List<JobStatus>> list() {
        return admin.list().thenApply(jobs -> List.copyOf(jobs.keySet()));
    }

    /** Reads the jobs as {@link #list} does, each with its {@link #partitions}. */
    public CompletableFuture<Map<JobStatus, List<JobStatus>>> listWithPartitions() {
        return admin.list();
    }

    /**
     * Reads the status of one job.
     *
     * @throws IllegalArgumentException if no schedule can have this name
     */
    public CompletableFuture<JobStatus> status(String job) {
        return admin.status(job);
    }

    /**
     * Reads the status of each partition of a job, in the order of their indexes. The list is empty for a job without
     * partitions.
     *
     * @throws IllegalArgumentException if no schedule can have this name
     */
    public CompletableFuture<List<JobStatus>> partitions(String job) {
        return admin.partitions(job);
    }

    /**
     * Checks that a candidate may start a job with a count of partitions, which is 1 for a job without partitions.
     *
     * @return a future that fails with an {@link IllegalStateException} if the job runs with another count, or has not
     *     finished its slots with another count. The message names the steps
     * @throws IllegalArgumentException if no schedule can have this name or this count
     */
    public CompletableFuture<Void> checkPartitions(String job, int count) {
        return admin.checkPartitions(job, count);
    }

    /**
     * Reads the history of one job, the latest run first. The history has the last 30 runs, the last 10 unsuccessful
     * runs, and the last unsuccessful run of each of the last 7 days (in UTC) that had such a run.
     *
     * <p>The runs before the latest run take at most 8 KiB in the store, and have their lateness and duration in whole
     * milliseconds. If long failure texts exceed that size, the oldest runs are left out; the unsuccessful runs that
     * are kept for each day are left out last.
     *
     * @throws IllegalArgumentException if no schedule can have this name
     */
    public CompletableFuture<List<NumberedRun>> history(String job) {
        return admin.history(job);
    }

    /**
     * Reads the last 10 ranges of slots that have had no run, as during a pause or an outage, the latest first.
     *
     * @throws IllegalArgumentException if no schedule can have this name
     */
    public CompletableFuture<List<SkippedSlots>> skipped(String job) {
        return admin.skipped(job);
    }

    /**
     * Asks the leader to run the job once, in addition to its slots and even if the job is paused.
     *
     * <p>The run begins within some seconds, or within a minute if the leader does not have the job. It waits for a run
     * that is in progress. Its slot is the time of this call. It is retried and repeated as the job's other slots are,
     * until a later pause.
     *
     * <p>While an earlier {@linkplain JobProgress#openRequest requested slot} is open in any partition, a request
     * retries that slot and adds none. The exception is a job with neither partitions nor an exactly-once guard: a
     * request during its run adds a slot. A slot that was given up is not open, so use {@link #retry} to finish it.
     *
     * <p>If a single partition was asked and has its slot open, a request for the whole job retries that slot, and adds
     * one for the other partitions.
     *
     * @return a future that completes when the store has recorded the request
     */
    public CompletableFuture<JobStatus> runNow(String job) {
        return admin.runNow(job);
    }

    /**
     * Reads the slots of a job that wait for a further attempt or were given up.
     *
     * @throws IllegalArgumentException if no schedule can have this name
     */
    public CompletableFuture<UnfinishedSlots> unfinished(String job) {
        return admin.unfinished(job);
    }

    /**
     * Asks the leader to run an {@linkplain #unfinished unfinished} slot again now, even if the job is paused or has
     * reached its limit of attempts. The slot keeps its time and its operation ids, so an exactly-once job skips what
     * has committed. If the attempt fails, the job's policies apply anew, and the job's other slots do not wait for it.
     *
     * @return a future that completes when the store has recorded the request. It fails with a
     *     {@link NoSuchElementException} if the job has no such unfinished slot
     */
    public CompletableFuture<JobStatus> retry(String job, Instant slot) {
        return admin.retry(job, slot);
    }

    /**
     * Reads how far the job's runs have got, and what the job has left undone.
     *
     * @throws IllegalArgumentException if no schedule can have this name
     */
    public CompletableFuture<JobProgress> progress(String job) {
        return admin.progress(job);
    }

    /**
     * Accepts a slot as it is: the slot gets no further attempt, cannot be retried, and no longer counts as
     * {@linkplain #unfinished unfinished} or as having {@linkplain JobProgress#lost lost pieces}. No instance needs to
     * run.
     *
     * @return a future that fails with a {@link NoSuchElementException} if the job has no such slot, and with a
     *     {@link RefusedRequestException} while the slot runs
     */
    public CompletableFuture<JobStatus> dismiss(String job, Instant slot) {
        return admin.dismiss(job, slot);
    }

    /**
     * {@linkplain #dismiss Dismisses} all that a paused job has not finished, including pending requests, and runs
     * whose instance is gone. Earlier slots that have not begun become part of the pause, so only
     * {@link #resumeAndCatchUp} runs them. The job stays paused, and can then be deployed with another count of
     * partitions. This is the way back from a release that cannot finish its slots.
     *
     * @return a future that fails with a {@link RefusedRequestException} unless the job is paused, and while an
     *     instance runs it
     */
    public CompletableFuture<JobStatus> dismissAll(String job) {
        return admin.dismissAll(job);
    }

    /**
     * Pauses a job: its slots are skipped from now on, whichever candidate leads. After the future has completed, no
     * further run begins, except by {@link #runNow} and {@link #retry}. A run that is in progress continues, even if it
     * still waits for a permit.
     */
    public CompletableFuture<JobStatus> pause(String job) {
        return admin.pause(job);
    }

    /**
     * Resumes a paused job with its next slot. Has no effect if the job is not paused. A job with partitions goes on
     * with the number of partitions that the running instances have; the future fails if the instances have different
     * numbers, or if no instance is running.
     *
     * @return a future that fails with a {@link RefusedRequestException} if slots of an exactly-once job have passed in
     *     the pause. Call {@link #resumeAndCatchUp} or {@link #resumeAndSkip} then
     */
    public CompletableFuture<JobStatus> resume(String job) {
        return admin.resume(job, false);
    }

    /**
     * Resumes a job as {@link #resume} does, and skips the slots of its pause for good, also those of an exactly-once
     * job.
     */
    public CompletableFuture<JobStatus> resumeAndSkip(String job) {
        return admin.resume(job, true);
    }

    /**
     * Resumes a job as {@link #resume} does, and makes the slots of its pause due again, as far as they come after the
     * last slot that any count of partitions has begun. They are missed slots, so all of them run only with
     * {@link MissedRuns#CATCH_UP}.
     *
     * @return a future that fails with a {@link RefusedRequestException} if the job is not paused, or if its last slot
     *     is none of the present schedule
     */
    public CompletableFuture<JobStatus> resumeAndCatchUp(String job) {
        return admin.resumeAndCatchUp(job);
    }

    /** Returns the slots that {@link #dismiss} accepts, which are those that are unfinished or have lost pieces. */
    public CompletableFuture<List<Instant>> undoneSlots(String job) {
        return admin.undoneSlots(job);
    }

    /**
     * Deletes the status of a job that no candidate has any more, including its pause and its history. If a candidate
     * still has the job, that candidate writes a new status. For a job that has or has had partitions, the request is
     * refused instead, because the pause keeps two counts apart.
     */
    public CompletableFuture<Void> forget(String job) {
        return admin.forget(job);
    }
}
