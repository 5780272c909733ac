package io.mandate.micrometer;

import io.mandate.election.ElectionRuntime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A Micrometer binder that publishes the meters of all elections, locks, partitions and jobs of one runtime. Bind it to
 * the registry before the first election starts, because it does not count earlier events.
 *
 * <pre>{@code
 * new ElectionMetrics(ElectionRuntime.ofProcess()).bindTo(registry);
 * }</pre>
 *
 * <p>The names of the meters begin with {@code mandate.client}. The tag {@code kind} says whether a meter belongs to an
 * election, a lock or a partition. The tag {@code name} is the name of the election, the name of the partition's
 * workload, or the name of the lock up to its first slash. After 100 names of one kind, further names are reported as
 * {@code other}. The meters of jobs have the tags {@code election} and {@code name} instead.
 *
 * <p>This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class ElectionMetrics implements MeterBinder, AutoCloseable {
    private final ElectionRuntime runtime;
    private final Tags tags;
    private final Map<MeterRegistry, RuntimeMeters> bound = new ConcurrentHashMap<>();

    /**
     * Creates a binder without extra tags. Use this constructor if the registry receives the meters of only one
     * runtime.
     */
    public ElectionMetrics(ElectionRuntime runtime) {
        this(runtime, Tags.empty());
    }

    /** Creates a binder that adds the given tags to every meter, to distinguish several runtimes in one registry. */
    public ElectionMetrics(ElectionRuntime runtime, Iterable<Tag> tags) {
        this.runtime = Objects.requireNonNull(runtime, "runtime");
        this.tags = Tags.of(tags);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        runtime.addMonitor(bound.computeIfAbsent(registry, first -> new RuntimeMeters(first, tags)));
    }

    /** Stops recording, and removes the gauges from all registries. Counters and timers stay registered. */
    @Override
    public void close() {
        bound.values().forEach(runtime::removeMonitor);
        bound.values().forEach(RuntimeMeters::removeGauges);
        bound.clear();
    }
}
