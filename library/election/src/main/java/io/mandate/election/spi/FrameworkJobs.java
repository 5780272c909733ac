package io.mandate.election.spi;

import io.mandate.election.Run;
import io.mandate.election.Schedule;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.elections.runtime.ScheduleAccess;
import io.mandate.election.internal.jdbc.sessions.GuardScope;
import io.mandate.election.internal.jdbc.sessions.LastingWork;
import io.mandate.election.internal.jobs.rules.TriggerSlots;
import io.mandate.election.internal.jobs.triggers.BorrowedThread;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.trigger.JobTrigger;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Helpers for a job that stays with a framework's scheduler, which computes its times and runs it on its own threads.
 * Such a run <em>lasts</em>: neither the close of its schedule nor the end of its term interrupts it, and the
 * candidate's next term takes it over, with the sessions that it has under a {@link SessionGuard}. It is interrupted
 * when another candidate begins a run of the job. When the framework shuts down, the run has as long as the framework
 * waits for it. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class FrameworkJobs {
    private FrameworkJobs() {}

    /**
     * Returns the schedule of such a job. Its slots are at least {@link Schedule#PERIOD_MIN} apart. The job must keep
     * the default policies, and must have no partitions.
     */
    public static Schedule schedule(JobTrigger trigger) {
        return ScheduleAccess.of(new TriggerSlots(Objects.requireNonNull(trigger, "trigger")));
    }

    /**
     * Runs a task on a framework's thread, and waits for it on the run's thread. The wait for that thread counts
     * towards no time limit, and if the candidate hands over meanwhile, its successor runs the slot. The task gets the
     * run's interruptions and MDC. Its exception is thrown on both threads.
     *
     * @param scheduler takes the task; it may drop the task while the framework shuts down
     */
    public static void continueOn(Run run, Executor scheduler, Runnable task) throws Exception {
        BorrowedThread.run(run, scheduler, task);
    }

    /**
     * As {@link SessionGuard#call}, for lasting work, within such a run or outside one. The candidate's later terms
     * neither end nor refuse the sessions of the work and of its tasks, until another candidate has used one of their
     * databases.
     */
    public static <T extends @Nullable Object> T callLasting(SessionGuard guard, Term term, Callable<T> work)
            throws Exception {
        return TermAccess.stateOf(term)
                .lineage()
                .callLasting(
                        term, () -> guard.call(term, () -> GuardScope.current().callLasting(term, work)));
    }

    /**
     * Returns the term of the {@link #callLasting} to which this thread belongs, also as a task that was handed over.
     * The result is empty outside such work, and once the term {@linkplain #isReplaced is replaced}.
     */
    public static Optional<Term> lastingTerm() {
        return GuardScope.current().lasting().map(LastingWork::term).filter(term -> !isReplaced(term));
    }

    /** Whether this thread runs a task of lasting work that has returned. */
    public static boolean hasOutlivedItsWork() {
        return GuardScope.current().lasting().filter(LastingWork::isOutlived).isPresent();
    }

    /** Whether a term has lasting work or tasks of it, on any thread. */
    public static boolean hasLastingWork(Term term) {
        return TermAccess.stateOf(term).lineage().hasLastingWork(term);
    }

    /**
     * Returns the variable that holds a thread's session guards. A framework that resumes work on another thread, as
     * coroutines do, copies its value there, and restores the former value when the work is suspended.
     */
    public static ThreadLocal<?> guardsOfThread() {
        return GuardScope.variable();
    }

    /**
     * Whether the term was given up, or a later leader on another instance is known to have used a guarded database or
     * to run the job.
     */
    public static boolean isReplaced(Term term) {
        return TermAccess.stateOf(term).lineage().isReplaced(term)
                || (term.ended().isDone() && term.ended().join() == TermEnd.RESIGNED);
    }
}
