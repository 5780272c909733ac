package io.mandate.micrometer;

import io.mandate.election.ElectionMonitor.Job;
import io.mandate.election.JobRun;
import io.mandate.election.JobStatus;
import io.mandate.election.SkippedSlots;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records the runs, failures and skipped slots of one runtime's jobs as Micrometer meters. All counters of a job are
 * registered at zero with the job's first event, so that monitoring sees their first increment.
 */
final class JobMeters {
    private static final String PREFIX = RuntimeMeters.PREFIX + "job.";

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
        final Timer lateness;
        final Timer waits;
        final List<Gauge> gauges = new CopyOnWriteArrayList<>();
        volatile @Nullable JobStatus status;
        volatile boolean isWaiting;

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
            failures = counter("failures", "Runs that have failed, timed out or were cut off", tags);
            givenUp =
                    counter("given.up", "Slots that have begun, have not succeeded, and have no further attempt", tags);
            waits = timer("waits", "How long runs have waited for the jobs' share of the connection pool", tags);
            lateness = timer("lateness", "From a slot until its first run began", tags);
        }

        void addGauges() {
            gauge(
                    "overdue",
                    "seconds",
                    "For how long the next slot has been due",
                    job -> job.nextSlot()
                            .filter(slot -> !job.paused())
                            .map(slot -> Math.max(0, registry.config().clock().wallTime() - slot.toEpochMilli()) / 1e3)
                            .orElse(0.0));
            gauge(
                    "last.success",
                    "seconds",
                    "When the last successful run ended, since 1970",
                    job -> job.lastSuccess()
                            .map(end -> end.toEpochMilli() / 1e3)
                            .orElse(Double.NaN));
            gauge("waiting", null, "1 while a run waits for the jobs' share of the pool", job -> isWaiting ? 1 : 0);
            gauge("paused", null, "1 while the job is paused", job -> job.paused() ? 1 : 0);
        }

        private void gauge(String name, @Nullable String unit, String description, ToDoubleFunction<JobStatus> value) {
            gauges.add(Gauge.builder(PREFIX + name, () -> value.applyAsDouble(Objects.requireNonNull(status)))
                    .baseUnit(unit)
                    .description(description)
                    .tags(tags)
                    .register(registry));
        }

        void removeGauges() {
            gauges.forEach(registry::remove);
            gauges.clear();
        }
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
        return jobs.computeIfAbsent(jobs.size() < JOBS_MAX || jobs.containsKey(job) ? job : OTHER, OfJob::new);
    }

    void changed(Job job, JobStatus status) {
        OfJob meters = of(job);
        meters.status = status;
        if (meters.gauges.isEmpty() && jobs.containsKey(job)) {
            meters.addGauges();
        }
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
        of(job).isWaiting = true;
    }

    void waited(Job job, Duration took) {
        of(job).isWaiting = false;
        of(job).waits.record(took);
    }

    /** A job that is closed here must not seem overdue. */
    void closed(Job job) {
        Optional.ofNullable(jobs.get(job)).ifPresent(OfJob::removeGauges);
    }

    void removeGauges() {
        jobs.values().forEach(OfJob::removeGauges);
    }
}
