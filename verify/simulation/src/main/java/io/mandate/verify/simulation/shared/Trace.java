package io.mandate.verify.simulation.shared;

import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.VirtualTime;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Prints the events of a simulation with their virtual times. Tracing changes nothing: it draws no random numbers and
 * schedules nothing. Confined to the simulation's thread.
 */
public final class Trace {
    /** For runs whose events are not read. */
    public static final Consumer<String> OFF = line -> {};

    private final VirtualTime time;
    private final Consumer<String> output;

    public Trace(VirtualTime time, Consumer<String> output) {
        this.time = time;
        this.output = output;
    }

    /**
     * Prints an event with its virtual time.
     *
     * @param subject what the event happens to: a process, the store
     */
    public void event(Object subject, String format, Object... arguments) {
        if (output != OFF) {
            String event = String.format(Locale.ROOT, format, arguments);
            output.accept(String.format(Locale.ROOT, "%10.1f ms  %-10s  %s", time.nanos() / 1e6, subject, event));
        }
    }

    /** Traces a fault that lasts, and returns its duration. */
    public long fault(Object subject, String fault, long nanos) {
        event(subject, "FAULT: %s, %.1f ms", fault, nanos / 1e6);
        return nanos;
    }

    /** The same connection, with its requests traced. */
    public LeaseStore requests(Object process, LeaseStore connection) {
        return output == OFF ? connection : new TracedStore(connection, this, process);
    }

    boolean isOn() {
        return output != OFF;
    }

    long nanos() {
        return time.nanos();
    }
}
