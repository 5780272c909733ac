package io.mandate.spring.boot;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.spring.boot.internal.checks.JobObserver;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** A bean with which a test runs the jobs of an application by itself. */
final class CapturedJobs implements JobObserver {
    private final Map<String, RunWork> jobs = new ConcurrentHashMap<>();

    @Override
    public void declared(String election, String job, RunWork work, Policies policies, boolean isSessionGuarded) {
        jobs.put(job, work);
    }

    @Override
    public Connection opened(Connection connection) {
        return connection;
    }

    void run(String job, int slot, int attempt) throws Exception {
        Objects.requireNonNull(jobs.get(job))
                .run(new Run(StoppedTerm.of("shop", "instance", 1), job, Instant.ofEpochSecond(slot), attempt, false));
    }
}
