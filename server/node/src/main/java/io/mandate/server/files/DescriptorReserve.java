package io.mandate.server.files;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * Keeps accepted connections from taking the last file descriptors of the process, which a node needs for its log, its
 * snapshots and its peers. All ports of a JVM share one instance, which also sees what an embedding application has
 * open. Thread-safe.
 */
public final class DescriptorReserve {
    /** The reserve of this process. */
    public static final DescriptorReserve OF_PROCESS =
            new DescriptorReserve(DescriptorReserve::countFree, System::nanoTime);

    /** The descriptors that clients leave free, as in etcd. */
    public static final int BEYOND_CLIENTS = 150;

    /** The descriptors that connections to a monitoring address leave free. */
    public static final int BEYOND_MONITORS = 110;

    /** The descriptors that connections to the peer port leave free. */
    public static final int BEYOND_PEERS = 75;

    /**
     * This many connections are always admitted, so that a node still serves in an application that is near the limit.
     */
    private static final int CONNECTIONS_MIN = 32;

    /**
     * The interval at which the free descriptors are counted, which reads a directory with an entry for each open one.
     * Between two counts, the number is adjusted by the connections.
     */
    private static final long COUNT_NANOS = 1_000_000_000;

    private final LongSupplier counter;
    private final LongSupplier clock;
    private long countedNanos;
    private long free;
    private int connections;

    DescriptorReserve(LongSupplier counter, LongSupplier clock) {
        this.counter = counter;
        this.clock = clock;
        this.countedNanos = clock.getAsLong() - COUNT_NANOS;
    }

    /** Admits a connection if that leaves {@code reserve} descriptors free. Call {@link #release} when it is closed. */
    public synchronized boolean admit(int reserve) {
        long nowNanos = clock.getAsLong();
        if (nowNanos - countedNanos >= COUNT_NANOS) {
            countedNanos = nowNanos;
            free = counter.getAsLong();
        }
        if (free <= reserve && connections >= CONNECTIONS_MIN) {
            return false;
        }
        free--;
        connections++;
        return true;
    }

    /** An admitted connection was closed. */
    public synchronized void release() {
        free++;
        connections--;
    }

    private static long countFree() {
        try {
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                            && unix.getMaxFileDescriptorCount() > 0
                    ? unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount()
                    : Integer.MAX_VALUE;
        } catch (InternalError noneLeftToCountWith) {
            return 0;
        } catch (LinkageError withoutManagementModule) {
            return Integer.MAX_VALUE;
        }
    }
}
