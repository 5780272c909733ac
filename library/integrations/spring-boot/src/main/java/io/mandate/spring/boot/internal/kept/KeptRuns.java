package io.mandate.spring.boot.internal.kept;

import io.mandate.election.Run;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.spring.boot.internal.calls.KeptRun;
import io.mandate.spring.boot.internal.sessions.GuardReports;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.springframework.util.ReflectionUtils;

/**
 * Runs Spring's task for one run of a kept job, under the session guard. The run of a reactive method lasts until its
 * stream has ended.
 *
 * @param isDeferred whether the task only subscribes to a stream
 */
record KeptRuns(Runnable task, boolean isDeferred, SessionGuard guard, GuardReports.Report report) {
    /** Runs the task on a thread of Spring's scheduler. */
    void onScheduler(Run run, Executor threads, Consumer<Runnable> around) throws Exception {
        KeptRun kept = new KeptRun(run.term(), () -> !FrameworkJobs.isReplaced(run.term()), isDeferred);
        FrameworkJobs.continueOn(run, threads, () -> around.accept(() -> call(run, kept)));
        kept.awaitStream();
    }

    /**
     * Runs the task on this thread for a check, whose terms have ended, and whose leader must be stopped by the guard.
     */
    void inCheck(Run run) throws Exception {
        KeptRun kept = new KeptRun(run.term(), () -> true, isDeferred);
        call(run, kept);
        kept.awaitStream();
    }

    private void call(Run run, KeptRun kept) {
        try {
            kept.call(() -> report.observe(
                    guard, observed -> FrameworkJobs.callLasting(observed, run.term(), Executors.callable(task))));
        } catch (Exception failure) {
            ReflectionUtils.rethrowRuntimeException(failure);
        }
    }
}
