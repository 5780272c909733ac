package io.mandate.spring.boot.internal.candidates;

import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.spring.boot.LeaderTasks;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.calls.TermScope;
import io.mandate.spring.boot.internal.jobs.JobDefaults;
import io.mandate.spring.boot.internal.kept.KeptJobs;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Declares the tasks that {@link LeaderTasks} wraps as kept jobs, and runs them under the session guard. */
final class GuardedTasks implements LeaderTasks {
    private final KeptJobs jobs;
    private final JobDefaults defaults;
    private final Function<String, ApplicationCandidate> candidates;

    GuardedTasks(KeptJobs jobs, JobDefaults defaults, Function<String, ApplicationCandidate> candidates) {
        this.jobs = jobs;
        this.defaults = defaults;
        this.candidates = candidates;
    }

    @Override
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
