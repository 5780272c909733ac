package io.mandate.server.metrics;

import io.mandate.server.loop.WorkerPools;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.Repairs;
import io.mandate.server.meter.Repairs.Kind;
import io.mandate.server.meter.TextMetrics;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metrics of a node's repairs, which are kept in its data directory: a repair may happen during the start, and the
 * node may be restarted before its next scrape. Thread-safe.
 */
public final class RepairHistory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RepairHistory.class);

    private static final String COUNT = ".count";
    private static final String LAST = ".last-unix-seconds";
    private static final long CLOSE_MILLIS_MAX = 500;

    private final Consumer<Map<String, String>> file;
    private final Repairs repairs;
    private final InstantSource clock;
    private final Map<String, String> atStart;
    private final Map<String, String> present;

    /**
     * Writes the history on a thread of its own, because the disk may hang. A queue of one is enough, because a queued
     * write includes all repairs up to the moment when it begins.
     */
    private final ThreadPoolExecutor writer = WorkerPools.bounded("repair-history", 1, 1);

    /**
     * Continues a stored history. The repairs so far are on the disk when this returns.
     *
     * @param stored the values that were last passed to {@code file}
     * @param file writes the values durably
     */
    public RepairHistory(
            Map<String, String> stored,
            Consumer<Map<String, String>> file,
            Repairs repairs,
            InstantSource clock,
            TextMetrics metrics) {
        this.file = file;
        this.repairs = repairs;
        this.clock = clock;
        this.atStart = Map.copyOf(stored);
        this.present = new ConcurrentHashMap<>(atStart);
        for (Kind kind : Kind.values()) {
            Labels labels = Labels.of("kind", name(kind));
            metrics.counter(
                    "mandate_repairs_total",
                    "Times that this node has repaired itself, also before its start.",
                    labels,
                    () -> number(present, kind, COUNT));
            metrics.gauge(
                    "mandate_repair_last_timestamp_seconds",
                    "When this node last repaired itself, in Unix time; 0 if it never has.",
                    labels,
                    () -> number(present, kind, LAST));
        }
        writer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        if (update()) {
            save();
        }
        repairs.listen(() -> {
            if (update()) {
                writer.execute(this::save);
            }
        });
    }

    private static String name(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static long number(Map<String, String> values, Kind kind, String suffix) {
        return Long.parseLong(values.getOrDefault(name(kind) + suffix, "0"));
    }

    /** Takes up the repairs that are new, and returns whether there are any. */
    private synchronized boolean update() {
        boolean changed = false;
        for (Kind kind : Kind.values()) {
            long count = number(atStart, kind, COUNT) + repairs.count(kind);
            if (count != number(present, kind, COUNT)) {
                present.put(name(kind) + LAST, Long.toString(clock.instant().getEpochSecond()));
                present.put(name(kind) + COUNT, Long.toString(count));
                changed = true;
            }
        }
        return changed;
    }

    private void save() {
        try {
            file.accept(Map.copyOf(present));
        } catch (UncheckedIOException failed) {
            LOG.warn("repairs-not-saved cause={}", Quoted.of(failed.getMessage()));
        }
    }

    /** Waits briefly for the last write. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            writer.awaitTermination(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
