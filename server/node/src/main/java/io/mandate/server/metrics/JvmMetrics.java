package io.mandate.server.metrics;

import com.sun.management.GarbageCollectionNotificationInfo;
import io.mandate.server.meter.Labels;
import io.mandate.server.meter.Summary;
import io.mandate.server.meter.TextMetrics;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/** Memory and garbage collection, under the names that dashboards for Micrometer expect. Thread-safe. */
public final class JvmMetrics implements AutoCloseable {
    private final TextMetrics metrics;
    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans();
    private final List<NotificationEmitter> collectors = new ArrayList<>();
    private final NotificationListener listener = (notification, _) -> collected(notification);
    private final Map<Labels, Summary> durations = new ConcurrentHashMap<>();
    private final LongAdder allocatedBytes = new LongAdder();
    private final LongAdder promotedBytes = new LongAdder();

    /**
     * The bytes that the last collection left in the pool in which new objects are allocated. It needs no lock, because
     * collections are reported on one thread.
     */
    private long survivedBytes;

    private volatile long liveBytes;

    /** Adds the metrics, and follows the collections until it is closed. */
    public JvmMetrics(TextMetrics metrics) {
        this.metrics = metrics;
        pools.forEach(this::addPool);
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).forEach(this::addBuffers);
        metrics.counter(
                "jvm_gc_memory_allocated_bytes_total",
                "Heap allocated, up to the last collection.",
                Labels.NONE,
                allocatedBytes::doubleValue);
        metrics.counter(
                "jvm_gc_memory_promoted_bytes_total",
                "Growth of the old generation in collections.",
                Labels.NONE,
                promotedBytes::doubleValue);
        metrics.gauge(
                "jvm_gc_live_data_size_bytes",
                "What the last collection of the old generation left.",
                Labels.NONE,
                () -> (double) liveBytes);
        metrics.gauge(
                "jvm_gc_max_data_size_bytes",
                "Limit of the old generation.",
                Labels.NONE,
                () -> pools.stream()
                        .filter(pool -> keepsOldObjects(pool.getName()))
                        .mapToDouble(pool -> usage(pool, MemoryUsage::getMax))
                        .sum());
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener(listener, JvmMetrics::isCollection, null);
                collectors.add(emitter);
            }
        }
    }

    private void addPool(MemoryPoolMXBean pool) {
        Labels labels = Labels.of("area", pool.getType() == MemoryType.HEAP ? "heap" : "nonheap")
                .and("id", pool.getName());
        metrics.gauge("jvm_memory_used_bytes", "Memory in use.", labels, () -> usage(pool, MemoryUsage::getUsed));
        metrics.gauge(
                "jvm_memory_committed_bytes",
                "Memory obtained from the system.",
                labels,
                () -> usage(pool, MemoryUsage::getCommitted));
        metrics.gauge(
                "jvm_memory_max_bytes",
                "Limit of the memory; -1 for none.",
                labels,
                () -> usage(pool, MemoryUsage::getMax));
    }

    private static double usage(MemoryPoolMXBean pool, ToLongFunction<MemoryUsage> figure) {
        MemoryUsage usage = pool.getUsage();
        return usage == null ? Double.NaN : (double) figure.applyAsLong(usage);
    }

    private void addBuffers(BufferPoolMXBean pool) {
        Labels labels = Labels.of("id", pool.getName());
        metrics.gauge("jvm_buffer_count_buffers", "Buffers outside the heap.", labels, () -> (double) pool.getCount());
        metrics.gauge("jvm_buffer_memory_used_bytes", "Memory of these buffers.", labels, () ->
                (double) pool.getMemoryUsed());
        metrics.gauge("jvm_buffer_total_capacity_bytes", "Capacity of these buffers.", labels, () ->
                (double) pool.getTotalCapacity());
    }

    private static boolean isCollection(Notification notification) {
        return notification.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION);
    }

    private void collected(Notification notification) {
        var collection = GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData());
        addDuration(collection);
        Map<String, MemoryUsage> before = collection.getGcInfo().getMemoryUsageBeforeGc();
        collection.getGcInfo().getMemoryUsageAfterGc().forEach((pool, usage) -> {
            long afterBytes = usage.getUsed();
            long beforeBytes = before.getOrDefault(pool, usage).getUsed();
            // The pauses of ZGC and Shenandoah report no sizes.
            if (beforeBytes == 0 && afterBytes == 0) {
                return;
            }
            if (takesNewObjects(pool)) {
                allocatedBytes.add(Math.max(0, beforeBytes - survivedBytes));
                survivedBytes = afterBytes;
            } else if (keepsOldObjects(pool)) {
                promotedBytes.add(Math.max(0, afterBytes - beforeBytes));
            }
            if (keepsOldObjects(pool)
                    && (afterBytes < beforeBytes || collection.getGcAction().contains("major"))) {
                liveBytes = afterBytes;
            }
        });
    }

    private void addDuration(GarbageCollectionNotificationInfo collection) {
        Labels labels = Labels.of("action", collection.getGcAction())
                .and("cause", collection.getGcCause())
                .and("gc", collection.getGcName());
        boolean concurrent = collection.getGcName().endsWith("Cycles")
                || collection.getGcCause().equals("No GC");
        durations
                .computeIfAbsent(
                        labels,
                        unseen -> concurrent
                                ? metrics.summary(
                                        "jvm_gc_concurrent_phase_time_seconds",
                                        "Collections beside the program.",
                                        labels)
                                : metrics.summary("jvm_gc_pause_seconds", "Pauses for garbage collection.", labels))
                .observe(collection.getGcInfo().getDuration() / 1e3);
    }

    private static boolean takesNewObjects(String pool) {
        return pool.endsWith("Eden Space") || pool.contains("Young Gen") || isWholeHeap(pool);
    }

    private static boolean keepsOldObjects(String pool) {
        return pool.contains("Old Gen") || pool.equals("Tenured Gen") || isWholeHeap(pool);
    }

    /** Whether this is the single pool of a collector without generations. */
    private static boolean isWholeHeap(String pool) {
        return pool.equals("ZHeap") || pool.equals("Shenandoah");
    }

    @Override
    public void close() {
        for (NotificationEmitter collector : collectors) {
            try {
                collector.removeNotificationListener(listener);
            } catch (ListenerNotFoundException closedBefore) {
                return;
            }
        }
    }
}
