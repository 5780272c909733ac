package io.mandate.spring.boot.test;

import io.mandate.election.RunWork;
import io.mandate.spring.boot.internal.checks.JobObserver;
import io.mandate.testkit.job.JobCheck;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Collects the application's scheduled jobs so that {@link JobChecks} can find them by name, and wraps the
 * application's JDBC connections so that a {@link JobCheck} sees their statements. Thread-safe.
 */
final class ObservedJobs implements JobObserver {
    record Job(String election, String name, RunWork work, Policies policies, boolean isSessionGuarded) {
        @Override
        public String toString() {
            return election + "/" + name;
        }
    }

    final JobCheck check = new JobCheck();
    private final List<Job> jobs = new CopyOnWriteArrayList<>();

    @Override
    public void declared(String election, String job, RunWork work, Policies policies, boolean isSessionGuarded) {
        jobs.add(new Job(election, job, work, policies, isSessionGuarded));
    }

    @Override
    public Connection opened(Connection connection) {
        return check.observe(connection);
    }

    @Override
    public void locked(String lock, @Nullable String staleMethod) {
        check.observeLock(lock, staleMethod);
    }

    Job named(String name) {
        List<Job> found = jobs.stream()
                .filter(job -> job.name.equals(name) || job.toString().equals(name))
                .toList();
        if (found.size() != 1) {
            throw new IllegalArgumentException(found.size() + " jobs have the name '" + name + "': use one of " + jobs);
        }
        return found.getFirst();
    }
}
