package io.mandate.election.spi;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Schedule;
import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.elections.runtime.ScheduleAccess;
import io.mandate.election.internal.jdbc.runs.JobRunner;
import io.mandate.election.internal.jdbc.sessions.GuardedSessions;
import io.mandate.election.internal.jobs.rules.TriggerSlots;
import io.mandate.election.internal.jobs.triggers.BorrowedThread;
import io.mandate.election.internal.jobs.triggers.ThreadQueue;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.threads.RunPool;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.election.spi.trigger.FrameworkScheduler;
import io.mandate.election.spi.trigger.JobTrigger;
import java.sql.Connection;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import javax.sql.DataSource;

/**
 * What a framework needs to run jobs: a schedule that it computes, its own threads, and a way to show the guards its
 * connections and tasks. This class is thread-safe.
 *
 * <p>The run of a job with the framework's {@link #schedule} <em>lasts</em>: neither the close of its schedule nor the
 * end of its term interrupts it, and the candidate's next term takes it over. It is interrupted when another candidate
 * begins a run of the job. When the framework shuts down, the run has as long as the framework waits for it.
 *
 * @apiNote For integrations.
 */
public final class FrameworkJobs {
    private FrameworkJobs() {}

    /**
     * Returns the schedule of a job whose times the framework computes. Its slots are at least
     * {@link Schedule#PERIOD_MIN} apart. The job must keep the default policies, and must have no partitions.
     */
    public static Schedule schedule(JobTrigger trigger) {
        return ScheduleAccess.of(new TriggerSlots(Objects.requireNonNull(trigger, "trigger")));
    }

    /**
     * The threads of one scheduler of a framework, which the runs of its jobs share.
     *
     * <p>A task that hangs would keep all later runs from the scheduler's thread, and so from every instance. So while
     * another candidate is alive, the runs go on one at a time beside a task that is slow. A run is slow by the rule of
     * {@link io.mandate.election.JobProgress.Running#slowAt}, and any other task after five minutes.
     */
    public static final class Threads {
        private final ThreadQueue queue = new ThreadQueue(System::nanoTime);

        public Threads() {}

        /**
         * Runs a task on the scheduler, and waits for it on the run's thread. The wait for the scheduler counts towards
         * no time limit, and if the candidate hands over meanwhile, its successor runs the slot. The task gets the
         * run's interruptions and MDC. Its exception is thrown on both threads.
         */
        public void continueOn(Run run, FrameworkScheduler scheduler, Runnable task) throws Exception {
            BorrowedThread.run(run, queue, scheduler, task);
        }
    }

    /**
     * Puts the common fork-join pool under the session guard that this thread has for a run, until the scope is closed.
     * It has no effect for a job that is spread or has partitions.
     */
    public static ThreadScope coverCommonPool(Run run) {
        return GuardedSessions.coverCommonPool(run);
    }

    /**
     * Returns the exception with which a session-guarded run has to fail. If the database has failed because another
     * leader has replaced this one, it says so. Call this while the run is still under its guard.
     */
    public static Exception explained(Run run, Exception failure) {
        return GuardedSessions.explained(run.term(), failure);
    }

    /**
     * Opens a connection, and guards it if this thread works for an exactly-once job or under a session guard.
     *
     * @param source the target of the watched data source that was asked
     * @param open gets the connection from that target
     */
    public static Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        return RunContext.current().connect(source, open);
    }

    /** Returns a task to run on another thread in place of the given one, which stays under this thread's guards. */
    public static <T> Callable<T> handOver(Callable<T> task) {
        return handOver(task, TaskSubmission.undelayed(Duration.ZERO));
    }

    /** As {@link #handOver(Callable)}, for a framework that knows more of the task and its executor. */
    public static <T> Callable<T> handOver(Callable<T> task, TaskSubmission submission) {
        return RunContext.current().forTask(task, submission, true);
    }

    /**
     * Returns work that runs on a thread of a fork-join pool of its own, so that an exactly-once run within it knows
     * the threads of its parallel streams. That thread gets the caller's class loader, MDC and interruptions, and no
     * thread-local.
     */
    public static RunWork inOwnPool(RunWork work) {
        return run -> RunPool.run(() -> work.run(run));
    }

    /**
     * Refuses a write that a framework would send later for this thread's exactly-once run, because the write is meant
     * for another tenant than the transaction's. Returns the exception to throw.
     *
     * @param tenants a text that names both tenants
     */
    public static GuardException refuseForTenant(String write, String tenants) {
        return JobRunner.refuseForTenant(write, tenants);
    }
}
