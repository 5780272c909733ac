package io.mandate.server.loop;

import io.mandate.server.meter.Quoted;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which threads of a node are stuck at present, for log messages, health checks, metrics and the refusal of
 * clients. It takes no lock, because logging may block on the very disk that hangs. Thread-safe, if each watched thread
 * has only one observer.
 */
public final class Stalls {
    private static final Logger LOG = LoggerFactory.getLogger(Stalls.class);

    /**
     * The thread name under which a stall in applying entries is reported. With several groups, the group follows it.
     */
    public static final String APPLY = "apply";

    private final Map<String, Stall> present = new ConcurrentHashMap<>();
    private final LongAdder count = new LongAdder();

    /** Notes that a thread is stalled, or still is. */
    public void stalled(Stall stall, long forNanos) {
        if (present.put(stall.thread(), stall) == null) {
            count.increment();
            LOG.warn(
                    "stalled thread={} for-millis={} remedy={}",
                    stall.thread(),
                    TimeUnit.NANOSECONDS.toMillis(forNanos),
                    Quoted.of(
                            stall.thread().startsWith(APPLY)
                                    ? "see apply-waits for who keeps the memory; if this repeats, use a larger heap"
                                    : "check the disk of the data directory; if that is sound, take a thread dump and"
                                            + " restart the node"));
        }
    }

    /** Notes that a thread is not stalled. */
    public void running(String thread) {
        if (!present.isEmpty() && present.remove(thread) != null) {
            LOG.info("stall-ended thread={}", thread);
        }
    }

    public boolean isStalled(String thread) {
        return present.containsKey(thread);
    }

    /** The stall that matters most to clients. */
    public Optional<Stall> worst() {
        return present.isEmpty()
                ? Optional.empty()
                : present.values().stream().max(Comparator.comparing(Stall::refusesClients));
    }

    /** The number of stalls since the start. */
    public long count() {
        return count.sum();
    }
}
