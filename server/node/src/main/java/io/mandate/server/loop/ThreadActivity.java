package io.mandate.server.loop;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * Tells a thread that works on a long task from one that is blocked. A thread that works allocates memory, however
 * little CPU time it gets, or else it uses a noticeable share of a core. Not thread-safe.
 */
final class ThreadActivity {
    /** A thread that uses less than a twentieth of a core may only be polling inside a blocked call. */
    private static final int CORE_PARTS = 20;

    private long allocatedBytes;
    private long cpuNanos;

    /** Whether the thread has worked since the last call. A JVM that cannot tell gives it the benefit of the doubt. */
    boolean hasWorked(Thread thread, long elapsedNanos) {
        if (!(ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads)
                || !threads.isThreadAllocatedMemorySupported()
                || !threads.isThreadCpuTimeSupported()) {
            return true;
        }
        long allocated = threads.getThreadAllocatedBytes(thread.threadId());
        long cpu = threads.getThreadCpuTime(thread.threadId());
        boolean worked = allocated < 0 || allocated != allocatedBytes || cpu - cpuNanos > elapsedNanos / CORE_PARTS;
        allocatedBytes = allocated;
        cpuNanos = cpu;
        return worked;
    }
}
