package io.mandate.micrometer;

import io.mandate.election.ElectionMonitor.Job;
import io.mandate.election.JobProgress;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.SkippedSlots;
import io.mandate.election.job.JobPartition;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/**
 * Records the runs, failures and skipped slots of one runtime's jobs as Micrometer meters. All counters of a job are
 * registered at zero with the job's first event, so that monitoring sees their first increment. The partitions of a job
 * share its meters, and each has four gauges of its own on the instance that runs the partition.
 */
final class JobMeters {
    static final String PREFIX = RuntimeMeters.PREFIX + "job.";

    /** The limit of jobs with their own meters. Further jobs share the meters named {@code other}, without gauges. */
    private static final int JOBS_MAX = 1_000;

    private static final Job OTHER = new Job("other", "other");

    private final MeterRegistry registry;
    private final Tags common;
    private final Map<Job, OfJob> jobs = new ConcurrentHashMap<>();

    JobMeters(MeterRegistry registry, Tags common) {
        this.registry = registry;
        this.common = common;
    }

    private final class OfJob {
        final Tags tags;
        final Map<JobRun.Result, Timer> runs = new EnumMap<>(JobRun.Result.class);
        final Map<SkippedSlots.Reason, Counter> skips = new EnumMap<>(SkippedSlots.Reason.class);
        final Counter failures;
        final Counter givenUp;
        final Counter lostPieces;
        final ProgressGauges progress;
        final Timer lateness;
        final Timer waits;
        final List<Gauge> gauges = new CopyOnWriteArrayList<>();

        /**
         * This and the next two fields are keyed by the name of each partition on this instance, or of the whole job.
         */
        final Map<String, JobStatus> statuses = new ConcurrentHashMap<>();

        final Map<String, List<Gauge>> partitionGauges = new ConcurrentHashMap<>();
        final Set<String> waiting = ConcurrentHashMap.newKeySet();

        OfJob(Job job) {
            tags = common.and("election", job.election(), "name", job.name());
            for (JobRun.Result result : EnumSet.complementOf(EnumSet.of(JobRun.Result.RUNNING))) {
                runs.put(
                        result,
                        timer(
                                "runs",
                                "Runs that have ended, and how long they took",
                                tags.and("result", RuntimeMeters.word(result))));
            }
            for (SkippedSlots.Reason reason : SkippedSlots.Reason.values()) {
                skips.put(
                        reason,
                        counter("skips", "Slots that will not run", tags.and("reason", RuntimeMeters.word(reason))));
            }
            failures = counter("failures", "Runs that have failed, timed out or were aborted", tags);
            givenUp =
                    counter("given.up", "Slots that have begun, have not succeeded, and have no further attempt", tags);
            lostPieces = counter("pieces.lost", "Pieces that run at most once, and have thrown or were aborted", tags);
            progress = new ProgressGauges(registry, tags);
            waits = timer("waits", "How long runs have waited for the jobs' share of the connection pool", tags);
            lateness = timer("lateness", "From a slot until its first run began", tags);
        }

        void addGauges() {
            gauges.addAll(progress.register());
            gauge(
                    "overdue",
                    "seconds",
                    "For how long the next slot has been due",
                    DoubleStream::max,
                    JobMeters.this::overdue);
            gauge(
                    "last.success",
                    "seconds",
                    "When the last successful run ended, since 1970",
                    DoubleStream::min,
                    JobMeters::lastSuccess);
            gauge(
                    "waiting",
                    null,
                    "1 while a run waits for the jobs' share of the pool",
                    DoubleStream::max,
                    job -> waiting.contains(job.name()) ? 1 : 0);
            gauge("paused", null, "1 while the job is paused", DoubleStream::min, job -> job.paused() ? 1 : 0);
        }

        /**
         * Registers a gauge for the whole job.
         *
         * @param worst selects the value to report from the values of the job's partitions
         */
        private void gauge(
                String name,
                @Nullable String unit,
                String description,
                Function<DoubleStream, OptionalDouble> worst,
                ToDoubleFunction<JobStatus> value) {
            gauges.add(Gauge.builder(
                            PREFIX + name,
                            () -> worst.apply(statuses.values().stream().mapToDouble(value))
                                    .orElse(Double.NaN))
                    .baseUnit(unit)
                    .description(description)
                    .tags(tags)
                    .register(registry));
        }

        List<Gauge> gaugesOf(JobPartition partition) {
            return List.of(
                    gauge(
                            partition,
                            "overdue",
                            "seconds",
                            "For how long the partition has been due",
                            JobMeters.this::overdue),
                    gauge(
                            partition,
                            "slot",
                            "seconds",
                            "The slot of the last run, since 1970",
                            job -> job.lastRun()
                                    .map(run -> run.slot().toEpochMilli() / 1e3)
                                    .orElse(Double.NaN)),
                    gauge(
                            partition,
                            "last.success",
                            "seconds",
                            "When the partition last succeeded, since 1970",
                            JobMeters::lastSuccess),
                    gauge(
                            partition,
                            "failed",
                            null,
                            "1 if the last run has not succeeded",
                            job -> job.lastRun()
                                            .filter(run -> run.result() != JobRun.Result.SUCCEEDED)
                                            .isPresent()
                                    ? 1
                                    : 0));
        }

        private Gauge gauge(
                JobPartition partition,
                String name,
                @Nullable String unit,
                String description,
                ToDoubleFunction<JobStatus> value) {
            return Gauge.builder(
                            PREFIX + "partition." + name,
                            () -> Optional.ofNullable(statuses.get(partition.name()))
                                    .map(value::applyAsDouble)
                                    .orElse(Double.NaN))
                    .baseUnit(unit)
                    .description(description)
                    .tags(tags.and("partition", partition.index() + "of" + partition.count()))
                    .register(registry);
        }

        /** Removes the gauges of a closed partition, and the job's own gauges if it was the last partition. */
        void closed(String name) {
            statuses.remove(name);
            progress.closed(name);
            Objects.requireNonNullElse(partitionGauges.remove(name), List.<Gauge>of())
                    .forEach(registry::remove);
            if (statuses.isEmpty()) {
                gauges.forEach(registry::remove);
                gauges.clear();
            }
        }

        void removeGauges() {
            List.copyOf(statuses.keySet()).forEach(this::closed);
        }
    }

    private double overdue(JobStatus job) {
        return job.nextSlot()
                .filter(slot -> !job.paused())
                .map(slot -> Math.max(0, registry.config().clock().wallTime() - slot.toEpochMilli()) / 1e3)
                .orElse(0.0);
    }

    private static double lastSuccess(JobStatus job) {
        return job.lastSuccess().map(end -> end.toEpochMilli() / 1e3).orElse(Double.NaN);
    }

    private static Job whole(Job job) {
        return new Job(job.election(), JobPartition.named(job.name()).job());
    }

    private Timer timer(String name, String description, Tags tags) {
        return Timer.builder(PREFIX + name).description(description).tags(tags).register(registry);
    }

    private Counter counter(String name, String description, Tags tags) {
        return Counter.builder(PREFIX + name)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private OfJob of(Job job) {
        Job whole = whole(job);
        return jobs.computeIfAbsent(jobs.size() < JOBS_MAX || jobs.containsKey(whole) ? whole : OTHER, OfJob::new);
    }

    void changed(Job job, JobStatus status) {
        OfJob meters = of(job);
        if (!jobs.containsKey(whole(job))) {
            return;
        }
        meters.statuses.put(job.name(), status);
        if (meters.gauges.isEmpty()) {
            meters.addGauges();
        }
        JobPartition partition = JobPartition.named(job.name());
        if (partition.count() > 1) {
            meters.partitionGauges.computeIfAbsent(job.name(), first -> meters.gaugesOf(partition));
        }
    }

    void progressed(Job job, JobProgress progress) {
        OfJob meters = of(job);
        if (jobs.containsKey(whole(job))) {
            meters.progress.progressed(job.name(), progress);
        }
    }

    void pieceLost(Job job) {
        of(job).lostPieces.increment();
    }

    void began(Job job, JobRun run) {
        if (run.attempt() == 1 && !run.requested()) {
            of(job).lateness.record(run.lateness());
        }
    }

    void ended(Job job, JobRun run) {
        OfJob meters = of(job);
        Objects.requireNonNull(meters.runs.get(run.result()))
                .record(run.duration().orElse(Duration.ZERO));
        if (run.result() != JobRun.Result.SUCCEEDED) {
            meters.failures.increment();
        }
    }

    void skipped(Job job, SkippedSlots slots) {
        Objects.requireNonNull(of(job).skips.get(slots.reason())).increment((double) slots.count());
    }

    void givenUp(Job job) {
        of(job).givenUp.increment();
    }

    void waits(Job job) {
        of(job).waiting.add(job.name());
    }

    void waited(Job job, Duration took) {
        of(job).waiting.remove(job.name());
        of(job).waits.record(took);
    }

    /** Removes the gauges of a job that was closed on this instance, so that it does not appear overdue. */
    void closed(Job job) {
        Optional.ofNullable(jobs.get(whole(job))).ifPresent(meters -> meters.closed(job.name()));
    }

    void removeGauges() {
        jobs.values().forEach(OfJob::removeGauges);
    }
}
