package io.mandate.spring.boot.internal.kept;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The kept jobs of one election. Spring adds and cancels them at any time, and they run whenever the application has
 * joined the election. Thread-safe.
 */
public final class ElectionJobs {
    final String election;

    private final Map<String, KeptJob> jobs = new LinkedHashMap<>();

    /** The closes of cancelled jobs, for which a new job of the same name waits. */
    private final Map<String, CompletableFuture<Void>> closing = new HashMap<>();

    private @Nullable Election joined;

    public ElectionJobs(String election) {
        this.election = election;
    }

    public synchronized void startIn(Election candidate) {
        joined = candidate;
        closing.clear();
        jobs.values().forEach(job -> job.startIn(candidate));
    }

    /** Notes that the application leaves the election, which closes the jobs until the next start. */
    public synchronized void left() {
        joined = null;
    }

    public synchronized List<LeaderSchedule> schedules() {
        return jobs.values().stream().flatMap(job -> job.schedule().stream()).toList();
    }

    /**
     * Adds a job under the given name, or with a number after it if the name is taken, as by another instance of a
     * prototype bean.
     */
    synchronized KeptJob add(String name, Function<String, KeptJob> named) {
        String free = name;
        for (int number = 2; jobs.containsKey(free); number++) {
            free = name + "-" + number;
        }
        KeptJob job = named.apply(free);
        jobs.put(free, job);
        var _ = job.whenComplete((none, cancelled) -> remove(job));
        if (!closing.containsKey(free) && joined != null) {
            job.startIn(joined);
        }
        return job;
    }

    /** Ends the job of this name if it has no run left, and returns whether the name is free. */
    synchronized boolean free(String name) {
        Optional.ofNullable(jobs.get(name)).filter(KeptJob::isSpent).ifPresent(job -> job.complete(name));
        return !jobs.containsKey(name);
    }

    private synchronized void remove(KeptJob job) {
        jobs.remove(job.name);
        job.schedule()
                .filter(started -> joined != null)
                .map(LeaderSchedule::closeAsync)
                .ifPresent(closed -> {
                    closing.put(job.name, closed);
                    var _ = closed.thenRun(() -> closed(job.name, closed));
                });
    }

    private synchronized void closed(String name, CompletableFuture<Void> close) {
        KeptJob next = jobs.get(name);
        if (closing.remove(name, close) && next != null && joined != null) {
            next.startIn(joined);
        }
    }
}
