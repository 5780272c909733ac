package io.mandate.spring.boot.internal.jobs;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.ScheduleBuilder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one election. They may be added and removed at any time, and run whenever the application has joined the
 * election. Thread-safe.
 */
public final class JobRegistry {
    private static final class Entry {
        final JobInvocation invocation;
        final JobDefaults defaults;

        @Nullable
        LeaderSchedule schedule;

        Entry(JobInvocation invocation, JobDefaults defaults) {
            this.invocation = invocation;
            this.defaults = defaults;
        }
    }

    private final String election;
    private final Map<String, Entry> jobs = new LinkedHashMap<>();

    /** The closes of removed jobs, for which a new job of the same name waits. */
    private final Map<String, CompletableFuture<Void>> closing = new HashMap<>();

    private @Nullable Election joined;

    public JobRegistry(String election) {
        this.election = election;
    }

    /**
     * Adds a job, and starts it if the application has joined the election.
     *
     * @throws MandateConfigurationException if the job's name is taken, or it cannot start
     */
    public synchronized void add(JobDefinition job, JobDefaults defaults) {
        if (jobs.containsKey(job.name())) {
            throw JobDefinition.refused(
                    job.origin(),
                    new IllegalArgumentException("two jobs of election " + election + " have the name '" + job.name()
                            + "': give each its own, or cancel the older one first"));
        }
        Entry entry = new Entry(new JobInvocation(job, defaults.reports()), defaults);
        if (joined != null && !closing.containsKey(job.name())) {
            start(entry, joined);
        }
        jobs.put(job.name(), entry);
        defaults.announce(election, entry.invocation);
    }

    public synchronized Optional<JobDefinition> named(String name) {
        return Optional.ofNullable(jobs.get(name)).map(entry -> entry.invocation.job);
    }

    /** Closes a job. Its run may still finish. */
    public synchronized void remove(String name) {
        Entry removed = jobs.remove(name);
        if (removed != null && removed.schedule != null && joined != null) {
            CompletableFuture<Void> closed = removed.schedule.closeAsync();
            closing.put(name, closed);
            var _ = closed.thenRun(() -> closed(name, closed));
        }
    }

    private synchronized void closed(String name, CompletableFuture<Void> close) {
        Entry next = jobs.get(name);
        if (closing.remove(name, close) && next != null && joined != null) {
            start(next, joined);
        }
    }

    public synchronized void startIn(Election candidate) {
        joined = candidate;
        closing.clear();
        jobs.values().forEach(entry -> start(entry, candidate));
    }

    private static void start(Entry entry, Election candidate) {
        JobDefinition job = entry.invocation.job;
        JobDefinition.Timing timing = job.timing();
        try {
            ScheduleBuilder builder = entry.defaults
                    .applyTo(candidate.schedule(timing.schedule().get()))
                    .name(job.name())
                    .spread(timing.spread())
                    .partitions(timing.policies().partitions())
                    .missedRuns(timing.policies().missedRuns())
                    .failedRuns(timing.policies().failedRuns())
                    .attemptsMax(timing.policies().attemptsMax());
            timing.limits().accept(builder);
            entry.schedule = builder.startRuns(entry.invocation);
        } catch (IllegalArgumentException | IllegalStateException refused) {
            throw JobDefinition.refused(job.origin(), refused);
        }
    }

    /** Notes that the application leaves the election, which closes the jobs until the next start. */
    public synchronized void left() {
        joined = null;
    }

    public synchronized List<LeaderSchedule> schedules() {
        return jobs.values().stream()
                .flatMap(entry -> Stream.ofNullable(entry.schedule))
                .toList();
    }

    public synchronized Optional<LeaderSchedule> scheduleOf(String name) {
        return Optional.ofNullable(jobs.get(name)).map(entry -> entry.schedule);
    }

    /** Returns the enabled jobs that are known before the election is joined. Spring schedules the others later. */
    public synchronized List<JobDefinition> declared() {
        return jobs.values().stream()
                .filter(entry -> entry.defaults.areEnabled() && !entry.invocation.job.lasts())
                .map(entry -> entry.invocation.job)
                .toList();
    }
}
