package io.mandate.verify.simulation.timeline;

import java.util.Collections;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Virtual time: runs what is scheduled, in order. */
public final class Timeline {
    /** For runs that nobody reads. */
    public static final Consumer<String> SILENT = line -> {};

    private record Event(long nanos, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(nanos, other.nanos);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    private final Consumer<String> transcript;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<String, Long> faults = new TreeMap<>();
    private long sequence;
    private long nowNanos;
    private @Nullable Violation violation;

    /** @param transcript gets a line for each thing that happens */
    public Timeline(Consumer<String> transcript) {
        this.transcript = transcript;
    }

    /** Tells the transcript what happens now. */
    public void tell(Supplier<String> what) {
        if (transcript != SILENT) {
            transcript.accept(String.format("%9.3f ms  %s", nowNanos / 1e6, what.get()));
        }
    }

    /** A fault of this kind has taken effect. */
    public void count(String fault) {
        faults.merge(fault, 1L, Long::sum);
    }

    public Map<String, Long> faults() {
        return Collections.unmodifiableMap(faults);
    }

    public long nowNanos() {
        return nowNanos;
    }

    public void in(long nanos, Runnable action) {
        events.add(new Event(nowNanos + Math.max(0, nanos), sequence++, action));
    }

    /** Ends the run with a violation after the present event, even where an exception would be caught. */
    public void violated(String invariant, String what) {
        if (violation == null) {
            violation = new Violation(invariant, what);
        }
    }

    /** Throws the violation, if there is one. */
    public void requireNoViolation() {
        if (violation != null) {
            throw violation;
        }
    }

    public void runUntil(long endNanos) {
        while (!events.isEmpty() && events.element().nanos() <= endNanos) {
            Event event = events.remove();
            nowNanos = event.nanos();
            event.action().run();
            requireNoViolation();
        }
        nowNanos = endNanos;
    }
}
