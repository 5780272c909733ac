package io.mandate.server.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Gives heap back to the system after the data have shrunk. G1 does that only in a concurrent cycle, and begins one
 * only when the heap fills. So this class turns G1's periodic collections on for as long as they gain something. Always
 * on, they would mark all data of an idle node again and again, and {@code System.gc()} would stop a large node.
 */
public final class HeapReturn {
    /**
     * The system property that enables this class. The launcher sets it if it has chosen G1. An embedded node leaves
     * the collector to its application.
     */
    private static final String PROPERTY = "mandate.heap.return";

    /** The least freed memory that counts as a gain. Less is not worth a concurrent cycle. */
    private static final long FREED_BYTES_MIN = 8 << 20;

    /**
     * The data must have shrunk by a quarter before a collection is worth its cost, which depends on the data that
     * remain.
     */
    private static final int FREED_PARTS = 4;

    /**
     * The number of collections without a gain after which the periodic collections are turned off. Several are needed,
     * because G1 takes one to find the garbage, and one to prepare its removal.
     */
    private static final int COLLECTIONS_WITHOUT_GAIN_MAX = 4;

    /** The JVM's collector. */
    interface Collector {
        /**
         * If {@code on}, makes the collector run after each short idle time, and keep little heap in reserve. Otherwise
         * restores its earlier settings.
         */
        void hasten(boolean on);

        long collections();

        /** The heap in use and the heap that is taken from the system, together: either may fall first. */
        long footprintBytes();
    }

    private final LongSupplier dataBytes;
    private final Collector collector;
    private long peakBytes;
    private long lastBytes;
    private boolean hastened;
    private long lowestFootprintBytes;
    private long collectionsAtLowest;

    HeapReturn(LongSupplier dataBytes, Collector collector) {
        this.dataBytes = dataBytes;
        this.collector = collector;
    }

    /** Looks at the size of the data every second, if the launcher has asked for it. */
    public static void start(LongSupplier dataBytes, ScheduledExecutorService scheduler) {
        if (Boolean.getBoolean(PROPERTY)) {
            scheduler.scheduleWithFixedDelay(new HeapReturn(dataBytes, new G1())::poll, 1, 1, TimeUnit.SECONDS);
        }
    }

    void poll() {
        long bytes = dataBytes.getAsLong();
        boolean stillShrinks = lastBytes - bytes >= FREED_BYTES_MIN;
        lastBytes = bytes;
        peakBytes = Math.max(peakBytes, bytes);
        if (hastened) {
            endIfExhausted();
        } else if (!stillShrinks && peakBytes - bytes >= Math.max(FREED_BYTES_MIN, peakBytes / FREED_PARTS)) {
            peakBytes = bytes;
            noteLowest();
            hastened = true;
            collector.hasten(true);
        }
    }

    private void endIfExhausted() {
        if (lowestFootprintBytes - collector.footprintBytes() >= FREED_BYTES_MIN) {
            noteLowest();
        } else if (collector.collections() - collectionsAtLowest >= COLLECTIONS_WITHOUT_GAIN_MAX) {
            hastened = false;
            collector.hasten(false);
        }
    }

    private void noteLowest() {
        lowestFootprintBytes = collector.footprintBytes();
        collectionsAtLowest = collector.collections();
    }

    /** Changes options of the running JVM, and gives them their earlier values back. */
    private static final class G1 implements Collector {
        private static final String INTERVAL = "G1PeriodicGCInterval";
        private static final String FREE_MIN = "MinHeapFreeRatio";
        private static final String FREE_MAX = "MaxHeapFreeRatio";

        private String interval = "";
        private String freeMin = "";
        private String freeMax = "";

        /** Sets or restores the options. Their order matters, because the JVM refuses a minimum above the maximum. */
        @Override
        public void hasten(boolean on) {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            if (on) {
                freeMin = swap(jvm, FREE_MIN, "0");
                freeMax = swap(jvm, FREE_MAX, "40");
                interval = swap(jvm, INTERVAL, "200");
            } else {
                jvm.setVMOption(INTERVAL, interval);
                jvm.setVMOption(FREE_MAX, freeMax);
                jvm.setVMOption(FREE_MIN, freeMin);
            }
        }

        private static String swap(HotSpotDiagnosticMXBean jvm, String option, String value) {
            String earlier = jvm.getVMOption(option).getValue();
            jvm.setVMOption(option, value);
            return earlier;
        }

        /**
         * The number of young collections. Newer JVMs also count the pauses of concurrent cycles, under another
         * collector name, and those are left out.
         */
        @Override
        public long collections() {
            return ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .filter(collector -> collector.getName().contains("Young"))
                    .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                    .sum();
        }

        @Override
        public long footprintBytes() {
            return 2 * Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }
    }
}
