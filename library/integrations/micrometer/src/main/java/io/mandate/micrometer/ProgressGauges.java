package io.mandate.micrometer;

import io.mandate.election.JobProgress;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The gauges that show what one job has left undone, over its partitions on this instance. The values come from the
 * store, so they survive a restart and follow a partition to its next instance. No gauge is ever NaN, which would
 * silence an alert that compares two of them.
 */
final class ProgressGauges {
    private final MeterRegistry registry;
    private final Tags tags;

    /** Keyed by the name of each partition on this instance, or of the whole job. */
    private final Map<String, JobProgress> parts = new ConcurrentHashMap<>();

    ProgressGauges(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
    }

    void progressed(String name, JobProgress progress) {
        parts.put(name, progress);
    }

    void closed(String name) {
        parts.remove(name);
    }

    /** Registers the gauges. The caller removes them when this instance has no part of the job any more. */
    List<Gauge> register() {
        return List.of(
                gauge("unfinished", "seconds", "The age of the oldest unfinished slot", Math::max, this::unfinished),
                gauge("usual", "seconds", "How long a slot usually takes", Math::max, ProgressGauges::usual),
                gauge("slow", null, "1 while a run takes far longer than usual", Math::max, this::slow),
                // Partitions share their slots, so a sum would count one slot many times.
                gauge("failed.slots", null, "Unfinished slots that have failed", Math::max, JobProgress::failedSlots),
                gauge(
                        "pieces.undismissed",
                        null,
                        "Lost pieces whose slots were not dismissed",
                        Double::sum,
                        ProgressGauges::lost),
                gauge(
                        "paused.partitions",
                        null,
                        "Partitions that are paused",
                        Double::sum,
                        JobProgress::pausedPartitions));
    }

    private Gauge gauge(
            String name,
            @Nullable String unit,
            String description,
            DoubleBinaryOperator combined,
            ToDoubleFunction<JobProgress> value) {
        return Gauge.builder(
                        JobMeters.PREFIX + name,
                        () -> parts.values().stream().mapToDouble(value).reduce(0, combined))
                .baseUnit(unit)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private double unfinished(JobProgress part) {
        return part.unfinishedSince()
                .map(slot -> seconds(Duration.between(slot, now())))
                .orElse(0.0);
    }

    private double slow(JobProgress part) {
        return part.runs().stream().anyMatch(run -> run.isSlowAt(now())) ? 1 : 0;
    }

    private static double usual(JobProgress part) {
        return seconds(part.usual().orElse(Duration.ZERO));
    }

    private static double lost(JobProgress part) {
        return part.lost().stream().mapToDouble(JobProgress.Lost::pieces).sum();
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1e3;
    }

    private Instant now() {
        return Instant.ofEpochMilli(registry.config().clock().wallTime());
    }
}
