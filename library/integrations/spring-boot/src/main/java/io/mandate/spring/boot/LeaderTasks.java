package io.mandate.spring.boot;

import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.spring.boot.internal.calls.TermScope;
import io.mandate.spring.boot.internal.jobs.JobDefaults;
import io.mandate.spring.boot.internal.kept.KeptJobs;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * A bean that does for a task of a {@code SchedulingConfigurer} what {@link LeaderOnly#guarded} does for a
 * {@code @Scheduled} method:
 *
 * <pre>{@code
 * registrar.addCronTask(leader.guarded("archive", orders::archiveOld), "0 0 3 * * *");
 * }</pre>
 *
 * <p>Inject it by a field or a parameter, because the starter looks for that before it creates the data sources. This
 * class is thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class LeaderTasks {
    private final KeptJobs jobs;
    private final JobDefaults defaults;
    private final Function<String, ApplicationCandidate> candidates;

    LeaderTasks(KeptJobs jobs, JobDefaults defaults, Function<String, ApplicationCandidate> candidates) {
        this.jobs = jobs;
        this.defaults = defaults;
        this.candidates = candidates;
    }

    /** Calls {@link #guarded(String, String, Runnable)} for the default election. */
    public Runnable guarded(String name, Runnable task) {
        return guarded("", name, task);
    }

    /**
     * Wraps a task so that it runs only on the leader, under the session guard. It is a job if you give the wrapper
     * itself to Spring's {@code ScheduledTaskRegistrar}. Called in any other way, as by a {@code TaskScheduler} to
     * which you have given it, it is skipped unless this instance leads, so a hand-over can lose or repeat a run.
     *
     * @param name the job's name, which must be the same on all instances
     * @throws MandateConfigurationException if a data source cannot be guarded
     */
    public Runnable guarded(String election, String name, Runnable task) {
        Objects.requireNonNull(task, "task");
        SessionGuard guard;
        try {
            guard = defaults.sessions();
        } catch (IllegalArgumentException | IllegalStateException refused) {
            throw new MandateConfigurationException(
                    refused,
                    "Correct that for the task '" + name + "', and inject LeaderTasks by a field or a parameter.");
        }
        return new Wrapper(
                jobs.declare(election, Objects.requireNonNull(name, "name")), candidates.apply(election), guard, task);
    }

    private record Wrapper(String text, ApplicationCandidate candidate, SessionGuard guard, Runnable task)
            implements Runnable {
        @Override
        public void run() {
            if (TermScope.of(candidate.name(), TermScope.INNERMOST.get()).isPresent() && SessionGuard.isActive()) {
                task.run();
            } else {
                candidate
                        .admitGuarded()
                        .ifPresent(admission -> admission.run(
                                term -> FrameworkJobs.callLasting(guard, term, Executors.callable(task))));
            }
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
